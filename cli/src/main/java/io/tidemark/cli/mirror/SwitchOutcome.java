// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;

import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.List;

/** The warnings of a completed switch: those of its plan, and those that follow from the link {@code after} it. */
record SwitchOutcome(MirrorSwitch kind, MirrorPlan plan, MirrorDescription after) {
    /** All of them, the losses first. A plan only predicts which access differs, so the reversal's own list replaces that. */
    List<PlanWarning> all() {
        List<PlanWarning> all = new ArrayList<>(MirrorWarnings.of(plan));
        List<String> stored = after.getLink().getFullCopiesList();
        all.removeIf(warning -> WarningCode.ACCESS_DIFFERS.isCodeOf(warning) && !stored.contains(warning.getMessage()));
        all.addAll(ofReversal());
        all.addAll(ofResult());
        return Warnings.sorted(all);
    }

    /** What the reversal found and the plan lacks. A resync or an abort shows those of the switch that created its link. */
    List<PlanWarning> ofReversal() {
        return MirrorWarnings.ofReversal(after.getLink()).stream()
                .filter(warning -> !plan.getWarningsList().contains(warning.getMessage()))
                .map(warning -> reverses() || !Warnings.isError(warning) ? warning : Warnings.accepted(warning))
                .toList();
    }

    /** What the switch has left out. All are errors. */
    List<PlanWarning> ofResult() {
        MirrorLink link = after.getLink();
        String describe = "'tidemark mirror describe " + link.getSpec().getName() + "'";
        List<PlanWarning> errors = new ArrayList<>();
        if (kind == MIRROR_SWITCH_FAILOVER) {
            addOfFailover(link, errors);
        }
        if (kind == MIRROR_SWITCH_SWITCHOVER && link.getTailsCount() > 0) {
            errors.add(WarningCode.RECORDS_LEFT_ON_SOURCE.of(
                    link.getTailsList().stream()
                            .map(tail -> tail.getTopic() + "-" + tail.getPartition())
                            .toList(),
                    "The old source took writes during the switchover. The listed records were not moved."));
        }
        if (link.getReversalProblemsCount() > 0) {
            errors.add(WarningCode.TOPICS_WITHOUT_STANDBY.of(
                    "When the switch ended, the reversed link did not copy these topics, so they had no standby. Check "
                            + describe + " on the old source."));
            link.getReversalProblemsList().forEach(line -> errors.add(WarningCode.TOPICS_WITHOUT_STANDBY.of(line)));
        }
        if (reverses() && MirrorWarnings.ofReversal(link).stream().anyMatch(WarningCode.ACCESS_DIFFERS::isCodeOf)) {
            errors.add(WarningCode.ACCESS_DIFFERS.of(
                    "This cluster lacks the listed changes of users, quotas or ACLs. Repeat them here."));
        }
        if ((kind == MIRROR_SWITCH_FAILOVER || kind == MIRROR_SWITCH_SWITCHOVER) && after.getTopicsCount() == 0) {
            errors.add(WarningCode.NO_TOPICS.of(
                    "The mirror has no topic here, so no records or group offsets have moved. Check its filters with "
                            + describe + "."));
        }
        return errors;
    }

    private void addOfFailover(MirrorLink link, List<PlanWarning> errors) {
        if (link.getUncopiedTopicsCount() > 0) {
            errors.add(WarningCode.TOPICS_NOT_COPIED.of(
                    MirrorWarnings.topicsAmong(link.getUncopiedTopicsList()),
                    "The failover did not move these selected topics, or not all their partitions: "
                            + String.join(", ", link.getUncopiedTopicsList())
                            + ". Restore them from the source or a backup before you start their applications."));
        }
        if (link.getUncommittedGroupsCount() > 0) {
            errors.add(WarningCode.GROUP_OFFSETS_NOT_COMMITTED.of(
                    link.getUncommittedGroupsList(),
                    "The last offsets of these groups, and perhaps of others, were not committed: "
                            + String.join(", ", link.getUncommittedGroupsList())
                            + ". Check them with 'tidemark group describe' before you start their applications."));
        }
        if (plan.getTransactionsAtRisk()) {
            errors.add(WarningCode.TRANSACTIONS_AT_RISK.of(
                    "The topics accept writes, but transactions are at risk; see the plan's warnings."
                            + " Reconcile your applications' input and output before you start them."));
        }
    }

    private boolean reverses() {
        return kind == MIRROR_SWITCH_FAILBACK || kind == MIRROR_SWITCH_SWITCHOVER;
    }
}
