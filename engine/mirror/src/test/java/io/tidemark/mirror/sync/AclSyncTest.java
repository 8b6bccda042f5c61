// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import java.util.List;
import org.junit.jupiter.api.Test;

class AclSyncTest {
    private static final AclResourceType TOPIC = AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

    @Test
    void patternsBecomeLiteralAclsOfTheMirrorTopic() {
        Acl prefixed = allow("b", "ord").toBuilder()
                .setPatternType(AclPatternType.ACL_PATTERN_TYPE_PREFIXED)
                .build();
        assertThat(sync(List.of(allow("a", "*"), prefixed, allow("c", "other")), List.of())
                        .steps())
                .containsExactly(new AclSync.Step(true, List.of(allow("a", "east.orders"), allow("b", "east.orders"))));
    }

    @Test
    void localPatternsAndOtherTopicsStayAndAreNotRepeated() {
        assertThat(sync(List.of(allow("a", "orders")), List.of(allow("a", "*"), deny("b", "*"), allow("c", "orders")))
                        .steps())
                .isEmpty();
    }

    @Test
    void accessIsNarrowedBeforeItIsWidened() {
        assertThat(sync(
                                List.of(allow("a", "orders"), deny("b", "orders")),
                                List.of(allow("c", "east.orders"), deny("d", "east.orders")))
                        .steps())
                .map(step -> (step.adds() ? "+" : "-") + step.acls().get(0).getPrincipal())
                .containsExactly("-User:c", "+User:b", "+User:a", "-User:d");
    }

    @Test
    void aDenialThatCannotBeCopiedHoldsBackTheGrants() {
        AclSync sync = sync(
                List.of(
                        allow("*", "orders"),
                        deny("a", "orders").toBuilder()
                                .setPrincipal("Group:interns")
                                .build()),
                List.of());
        assertThat(sync.steps()).isEmpty();
        assertThat(sync.problems()).singleElement().asString().contains("Group:interns");
    }

    @Test
    void aSharedResourceAndTheWildcardLoseNothing() {
        AclSync sync = new AclSync(List.of(), List.of(allow("a", "t"), allow("a", "*")));
        sync.follow(TOPIC, "t", "t", true);
        sync.follow(TOPIC, "*", "*", false);
        assertThat(sync.steps()).isEmpty();
    }

    private static AclSync sync(List<Acl> source, List<Acl> target) {
        AclSync sync = new AclSync(source, target);
        sync.follow(TOPIC, "orders", "east.orders", false);
        return sync;
    }

    private static Acl allow(String user, String topic) {
        return Acls.allow("User:" + user, AclOperation.ACL_OPERATION_READ, TOPIC, topic);
    }

    private static Acl deny(String user, String topic) {
        return allow(user, topic).toBuilder()
                .setPermissionType(AclPermissionType.ACL_PERMISSION_TYPE_DENY)
                .build();
    }
}
