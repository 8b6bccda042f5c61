// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Which user each group of one coordinator counts for in the {@link GroupBudget}. */
final class GroupOwners {
    private record Charge(String user, GroupUsage usage) {}

    private final GroupBudget budget;
    private final Map<String, Charge> byGroup = new HashMap<>();

    GroupOwners(GroupBudget budget) {
        this.budget = budget;
    }

    /** The user that a draft counts for; empty if no user asked for it. */
    String userOf(GroupDraft draft) {
        Charge charge = byGroup.get(draft.group().groupId());
        return charge == null || budget.caller().isEmpty() ? budget.caller() : charge.user();
    }

    void onDecided(GroupDraft draft) {
        String groupId = draft.group().groupId();
        Charge charge = byGroup.get(groupId);
        if (charge != null) {
            set(groupId, charge.user(), charge.usage().plus(draft.growth()));
        } else if (!budget.caller().isEmpty() && !draft.records().isEmpty()) {
            set(groupId, budget.caller(), GroupSizes.of(draft.group()));
        }
    }

    /** The user that the log should have for a group; null for none. */
    @Nullable
    String userToStore(String groupId) {
        Charge charge = byGroup.get(groupId);
        return charge == null ? null : charge.user();
    }

    /** Continues with the users that these groups have stored. */
    void restart(Groups read) {
        byGroup.values().forEach(charge -> budget.attribute(charge.user(), GroupUsage.NONE.minus(charge.usage())));
        byGroup.clear();
        read.users().forEach((groupId, user) -> set(groupId, user, GroupSizes.of(read.group(groupId))));
    }

    private void set(String groupId, String user, GroupUsage usage) {
        Charge before =
                usage.equals(GroupUsage.NONE) ? byGroup.remove(groupId) : byGroup.put(groupId, new Charge(user, usage));
        budget.attribute(user, before == null ? usage : usage.minus(before.usage()));
    }
}
