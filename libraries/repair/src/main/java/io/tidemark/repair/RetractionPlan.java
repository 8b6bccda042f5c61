// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.warning.Names;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** A retraction whose records have been found. Nothing changes before {@link #apply}. */
public final class RetractionPlan {
    private static final int ID_CHARS = 12;
    private static final RetractionChange RETRACT = RetractionChange.RETRACTION_CHANGE_RETRACT;

    private final String id = UUID.randomUUID().toString().replace("-", "").substring(0, ID_CHARS);
    private final RepairTarget target;
    private final Scope scope;
    private final Findings findings;
    private final List<Retraction> rows;
    private final DescribeBackupsResponse copies;
    private final Map<ByteString, String> names;

    /**
     * Reads the selected records.
     *
     * @throws RepairException if the retraction would change nothing, or exceed a limit
     */
    public RetractionPlan(RepairTarget target, Scope scope, String reason) {
        this.target = target;
        this.scope = scope;
        // The search can take long, so a refusal of the topics or the user comes first.
        target.retractions.validate(
                RETRACT,
                scope.topicIds().stream().map(topic -> trial(id, topic)).toList());
        findings = target.survey(scope, false);
        requireChange(scope, findings);
        rows = findings.rows(scope.partitions(), id, reason);
        names = scope.partitions().stream()
                .collect(
                        Collectors.toMap(TransferPartition::topicId, TransferPartition::topic, (first, same) -> first));
        copies = LaggingCopies.recorded(target.admin);
        findings.others.addAll(LaggingCopies.mirrors(copies, names));
    }

    private static Retraction trial(String id, ByteString topicId) {
        return Retraction.newBuilder()
                .setId(id)
                .setTopicId(topicId)
                .addSpans(RetractedSpan.newBuilder().setEndOffset(1))
                .build();
    }

    static void requireChange(Scope scope, Findings findings) {
        if (findings.counts.isEmpty()) {
            throw scope.nothingMatches(findings);
        } else if (findings.hasTooManySpans()) {
            throw new RepairException(
                    "the selection needs more than " + RetractedSpans.SPANS_MAX
                            + " spans, the limit of one retraction, so nothing was changed; select fewer topics or producers at a time");
        } else if (findings.alreadyHidden() == findings.records() + findings.aborted()) {
            throw new RepairException("retraction " + Names.brief(findings.hiddenBy)
                    + " already hides every record that was found, so nothing was changed; "
                    + (findings.blocked.isEmpty()
                            ? "see 'tidemark topic retractions'"
                            : findings.doubts.get(0).getMessage()));
        }
    }

    /** The id that the retraction gets. */
    public String id() {
        return id;
    }

    /** What the selection matches. */
    public Findings findings() {
        return findings;
    }

    /** Why the plan cannot be applied without further consent. */
    public Optional<String> refusal() {
        return scope.splitTransactions(findings);
    }

    /** Throws if the plan is refused, here or by the cluster. */
    public void validate() {
        refusal().ifPresent(refusal -> {
            throw new RepairException(refusal);
        });
        target.retractions.validate(RETRACT, rows);
    }

    /** Hides the records, and returns warnings about the brokers and backups that do not know it yet. */
    public List<PlanWarning> apply() {
        validate();
        List<PlanWarning> lagging =
                new ArrayList<>(LaggingCopies.brokers(Changes.apply(target.retractions, RETRACT, rows)));
        lagging.addAll(LaggingCopies.backups(
                copies, names, rows.stream().collect(Collectors.toMap(Retraction::getTopicId, row -> Long.MAX_VALUE))));
        return lagging;
    }
}
