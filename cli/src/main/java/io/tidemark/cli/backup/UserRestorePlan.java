// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.Administrators;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides which backed-up passwords and quotas a restore stores. It deletes nothing, and changes no administrator. */
final class UserRestorePlan {
    private final Predicate<String> selected;
    private final Administrators administrators;
    private final boolean replaces;
    private final List<Row> rows = new ArrayList<>();
    private final List<UserRecord> users = new ArrayList<>();
    private final List<Quota> quotas = new ArrayList<>();

    /** {@code action} is add, replace or skip, and only a skip has a reason. */
    record Row(String kind, String name, String action, String reason) {}

    UserRestorePlan(Predicate<String> selected, Administrators administrators, boolean replaces) {
        this.selected = selected;
        this.administrators = administrators;
        this.replaces = replaces;
    }

    void compareUsers(List<UserRecord> saved, List<UserRecord> current) {
        Map<String, UserRecord> present = current.stream().collect(Collectors.toMap(UserRecord::getName, user -> user));
        for (UserRecord user : saved) {
            String name = user.getName();
            if (!selected.test(name) || user.equals(present.get(name))) {
                continue;
            }
            String obstacle = user.getVerifiersCount() == 0 ? "the password of an administrator is not backed up" : "";
            if (decide(
                    "user",
                    name,
                    administrators.includes(name) ? "it administers this cluster" : obstacle,
                    present.containsKey(name))) {
                users.add(user);
            }
        }
    }

    /** {@code defaults} selects the quotas that name no user. */
    void compareQuotas(List<Quota> saved, List<Quota> current, boolean defaults) {
        Map<QuotaEntity, Quota> present = current.stream().collect(Collectors.toMap(QuotaEntity::of, quota -> quota));
        for (Quota quota : saved) {
            QuotaEntity entity = QuotaEntity.of(quota);
            String user = quota.getUser();
            if ((!user.isEmpty() && !selected.test(user)) || quota.equals(present.get(entity))) {
                continue;
            }
            String obstacle = "";
            if (user.isEmpty() && !defaults) {
                obstacle = "it would also limit this cluster's own users; pass --default-quotas";
            } else if (!user.isEmpty() && administrators.includes(user)) {
                obstacle = "its user administers this cluster";
            }
            if (decide("quota", entity.toString(), obstacle, present.containsKey(entity))) {
                quotas.add(quota);
            }
        }
    }

    private boolean decide(String kind, String name, String obstacle, boolean exists) {
        String reason = obstacle.isEmpty() && exists && !replaces
                ? "this cluster has a different one; pass --replace"
                : obstacle;
        rows.add(new Row(kind, name, !reason.isEmpty() ? "skip" : exists ? "replace" : "add", reason));
        return reason.isEmpty();
    }

    List<Row> rows() {
        return rows;
    }

    List<UserRecord> users() {
        return users;
    }

    List<Quota> quotas() {
        return quotas;
    }
}
