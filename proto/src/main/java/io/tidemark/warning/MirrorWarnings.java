// SPDX-License-Identifier: Apache-2.0
package io.tidemark.warning;

import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorLinkOrBuilder;
import io.tidemark.v1.MirrorPartitionRecordOrBuilder;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorPlanOrBuilder;
import io.tidemark.v1.PlanWarning;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Reads and writes the warnings of plans and links. Each is there twice: as a record, and as a sentence for peers without codes. */
public final class MirrorWarnings {
    private static final int SUBJECTS_MAX = 20;

    private MirrorWarnings() {}

    /** Adds to a plan, which stays sorted by severity. */
    public static void add(MirrorPlan.Builder plan, PlanWarning warning) {
        add(plan, List.of(warning));
    }

    /** Adds to a plan, which stays sorted by severity. */
    public static void add(MirrorPlan.Builder plan, Collection<PlanWarning> warnings) {
        List<PlanWarning> all = new ArrayList<>(of(plan));
        warnings.forEach(warning -> all.add(limited(warning)));
        List<PlanWarning> sorted = Warnings.sorted(all);
        plan.clearFindings().addAllFindings(sorted).clearWarnings().addAllWarnings(Warnings.messages(sorted));
    }

    /** Adds a warning of the failover that the link has begun. */
    public static void addOfFailover(MirrorLink.Builder link, PlanWarning warning) {
        link.addFailoverWarnings(warning.getMessage()).addFindings(limited(warning));
    }

    /** Adds a warning of the switch that reverses a link. */
    public static void addOfReversal(MirrorLink.Builder link, PlanWarning warning) {
        link.addFullCopies(warning.getMessage()).addFindings(limited(warning));
    }

    /** The warnings of a plan from any release. */
    public static List<PlanWarning> of(MirrorPlanOrBuilder plan) {
        return read(plan.getFindingsList(), plan.getWarningsList());
    }

    /** The warnings of the plan that began a link's failover. */
    public static List<PlanWarning> ofFailover(MirrorLinkOrBuilder link) {
        return read(link.getFindingsList(), link.getFailoverWarningsList());
    }

    /** The warnings of the switch that reversed a link. */
    public static List<PlanWarning> ofReversal(MirrorLinkOrBuilder link) {
        return read(link.getFindingsList(), link.getFullCopiesList());
    }

    /** Whether a copy has stopped because its source lost copied records. */
    public static boolean isTruncated(MirrorPartitionRecordOrBuilder copier) {
        return copier.getStopCode().isEmpty()
                ? UncodedMessages.isTruncation(copier.getStopReason())
                : copier.getStopCode().equals(WarningCode.SOURCE_TRUNCATED.name());
    }

    /** The names in a link's list of uncopied topics, which can end with a note. No topic's name has a space. */
    public static List<String> topicsAmong(List<String> uncopied) {
        return uncopied.stream().filter(entry -> entry.indexOf(' ') < 0).toList();
    }

    private static List<PlanWarning> read(List<PlanWarning> records, List<String> sentences) {
        return records.size() == sentences.size()
                ? records
                : sentences.stream().map(UncodedMessages::warning).toList();
    }

    /** The warning with only its first subjects. */
    public static PlanWarning limited(PlanWarning warning) {
        return warning.toBuilder()
                .clearSubjects()
                .addAllSubjects(
                        warning.getSubjectsList().stream().limit(SUBJECTS_MAX).toList())
                .build();
    }
}
