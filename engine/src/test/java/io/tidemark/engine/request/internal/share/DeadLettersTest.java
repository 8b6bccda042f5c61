// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.internal.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.internal.share.ShareSettings.DeadLetterTopic;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.DeadLetterAuthor;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeadLettersTest {
    private final AclAuthorizer authorizer =
            new AclAuthorizer(AuthorizationMode.AUTHORIZATION_MODE_ENFORCE, Set.of(), AuditLog.NONE);

    @Test
    void aDenialDropsLettersOnlyOnceTheNodeHasTheCurrentAcls() {
        assertThat(drops()).isFalse();

        authorizer.readyAt(-1);

        assertThat(drops()).isTrue();
    }

    private boolean drops() {
        DeadLetterAuthor owner = DeadLetterAuthor.newBuilder().setUser("owner").build();
        DeadLetterTopic config = new DeadLetterTopic("dlq.jobs", false, List.of(owner), false);
        return Objects.requireNonNull(DeadLetters.denial(authorizer, config, "jobs", false))
                .drops();
    }
}
