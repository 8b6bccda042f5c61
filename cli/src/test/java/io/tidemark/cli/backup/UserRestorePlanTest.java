// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.Quota;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.Administrators;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UserRestorePlanTest {
    private static final Administrators OPS = new Administrators(Set.of("ops"));

    @Test
    void onlyMissingUsersAreAddedUnlessTheOperatorReplacesThem() {
        List<UserRecord> saved = List.of(
                user("new", 1),
                user("changed", 1),
                user("same", 1),
                user("ops", 1),
                user("other", 1),
                UserRecord.newBuilder().setName("withheld").build());
        List<UserRecord> current = List.of(user("changed", 2), user("same", 1));
        UserRestorePlan adding = new UserRestorePlan(name -> !name.equals("other"), OPS, false);
        UserRestorePlan replacing = new UserRestorePlan(name -> !name.equals("other"), OPS, true);
        adding.compareUsers(saved, current);
        replacing.compareUsers(saved, current);

        assertThat(adding.users()).containsExactly(user("new", 1));
        assertThat(replacing.rows())
                .map(row -> row.action() + " " + row.name())
                .containsExactly("add new", "replace changed", "skip ops", "skip withheld");
    }

    @Test
    void noQuotaLimitsAnAdministratorByDefault() {
        List<Quota> saved = Stream.of("", "app", "ops")
                .map(name ->
                        Quota.newBuilder().setUser(name).setProducerByteRate(1).build())
                .toList();
        UserRestorePlan plan = new UserRestorePlan(name -> true, OPS, true);
        plan.compareQuotas(saved, List.of(), false);

        assertThat(plan.quotas()).containsExactly(saved.get(1));
    }

    private static UserRecord user(String name, int iterations) {
        return UserRecord.newBuilder()
                .setName(name)
                .addVerifiers(ScramVerifier.newBuilder().setIterations(iterations))
                .build();
    }
}
