// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import io.tidemark.cli.terminal.Printable;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.text.internal.Names;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads a selection from the cluster, and checks that it has every record of its transactions. */
final class Survey {
    /** The brokers' default of {@code transaction.max.timeout.ms}. */
    private static final long TRANSACTION_MS = 900_000;

    /** A coordinator notices a timeout a little late. */
    private static final long MARGIN_MS = 60_000;

    private static final int NAMED_MAX = 10;

    /** Only a user who sees every topic sees this arbitrary one. */
    private static final String ANY_TOPIC = new UUID(0, 0).toString();

    private final Admin admin;
    private final LogScanner scanner;
    private final List<TransferPartition> partitions;
    private final Selection selection;
    private final List<Retraction> existing;

    /** How long before its commit a transaction's first record may have arrived; 0 until one is expected. */
    private long transactionMs;

    Survey(
            Admin admin,
            LogScanner scanner,
            List<TransferPartition> partitions,
            Selection selection,
            List<Retraction> existing) {
        this.admin = admin;
        this.scanner = scanner;
        this.partitions = partitions;
        this.selection = selection;
        this.existing = existing;
    }

    /** @param allowsPartial saves the search for the other records of the transactions */
    Findings run(GroupPositions groups, boolean allowsPartial) {
        LogWalk probe = new LogWalk(partitions.get(0), LogWalk.Range.ofOffsets(0, LogWalk.CURRENT_END), batch -> false);
        transactionMs = scanner.run(probe, 0).hasTransactions() ? longestTransactionMs() : 0;
        Findings findings = tally(groups);
        // A copy has the transactions of another cluster.
        if (transactionMs == 0 && findings.producers.commits().isPresent()) {
            transactionMs = TRANSACTION_MS + MARGIN_MS;
            findings = tally(groups);
        }
        reportUnread(findings);
        if (!allowsPartial) {
            Findings found = findings;
            found.producers.commits().ifPresent(commits -> findOtherParts(found, commits));
        }
        return findings;
    }

    /** The part of each log that {@link #run} has read. */
    LogWalk.Range range() {
        return selection.range(transactionMs);
    }

    private long longestTransactionMs() {
        long longestMs = admin.transactions().list(ListTransactionsRequest.getDefaultInstance()).stream()
                .mapToLong(TransactionInfo::getTimeoutMs)
                .reduce(TRANSACTION_MS, Math::max);
        return longestMs + MARGIN_MS;
    }

    private Findings tally(GroupPositions groups) {
        Findings findings = new Findings();
        scanner.run(
                partitions,
                partition -> {
                    PartitionTally tally = new PartitionTally(
                            partition, selection, existing, findings.producers, groups.marks(partition.byName()));
                    LogWalk walk = new LogWalk(partition, range(), batch -> {
                        tally.accept(batch);
                        return true;
                    });
                    return new LogScanner.Task(walk, () -> findings.add(walk, tally, groups));
                },
                LogScanner.PATIENCE_MS);
        return findings;
    }

    private void reportUnread(Findings findings) {
        if (!findings.blocked.isEmpty()) {
            List<String> places = findings.blocked.entrySet().stream()
                    .map(entry -> entry.getKey() + " from offset " + entry.getValue())
                    .toList();
            findings.doubts.add(openTransactions(findings.blocked.keySet()) + " keeps the plan from reading "
                    + Names.some(places, NAMED_MAX) + "; wait for it to end, or run 'tidemark transaction abort ID'");
        }
        if (!findings.unconfirmed.isEmpty()) {
            (findings.producers.commits().isPresent() ? findings.doubts : findings.warnings)
                    .add(
                            "the leaders of " + names(findings.unconfirmed)
                                    + " have not confirmed that the selection's last"
                                    + " record has arrived; check 'tidemark cluster health' and the clocks, and run the command again");
        }
        if (!findings.undated.isEmpty()) {
            findings.doubts.add("the restored records in " + names(findings.undated)
                    + " no longer show where their transactions begin and end; check the first and last offsets");
        }
        if (findings.isApproximate() && selection.isByTime()) {
            findings.warnings.add("some arrival times are approximate; check the first and last offsets");
        }
    }

    private String openTransactions(Set<TopicPartition> blocked) {
        List<String> open = new ArrayList<>();
        try {
            ListTransactionsRequest filter = ListTransactionsRequest.newBuilder()
                    .addStates(TransactionState.TRANSACTION_STATE_ONGOING)
                    .addStates(TransactionState.TRANSACTION_STATE_PREPARE_COMMIT)
                    .addStates(TransactionState.TRANSACTION_STATE_PREPARE_ABORT)
                    .setMinDurationMs(LogScanner.PATIENCE_MS / 10)
                    .build();
            for (TransactionInfo listed : admin.transactions().list(filter)) {
                if (admin.transactions().describe(listed.getTransactionalId()).getPartitionsList().stream()
                        .anyMatch(topic -> topic.getPartitionsList().stream()
                                .anyMatch(number -> blocked.contains(new TopicPartition(topic.getTopic(), number))))) {
                    open.add(Printable.inline(listed.getTransactionalId()) + " (producer "
                            + listed.getProducer().getProducerId() + ")");
                }
            }
        } catch (TidemarkException e) {
            return "an open transaction (" + e.getMessage() + ")";
        }
        return open.isEmpty() ? "an open transaction" : "the open transaction of " + Names.some(open, NAMED_MAX);
    }

    /** Markers do not list a transaction's partitions, so this reads the time of the commits in all others. */
    private void findOtherParts(Findings findings, Producers.Commits commits) {
        if (findings.producers.omitsCommits()) {
            findings.doubts.add(
                    "the transactions of more than " + Producers.TRACKED_MAX + " producers cannot be checked");
            return;
        } else if (!admin.security().mayDescribeTopic(ANY_TOPIC)) {
            findings.doubts.add("the selected transactions may have records in topics that this user may not describe");
            return;
        }
        Set<TransferPartition> chosen = Set.copyOf(partitions);
        List<TransferPartition> others = admin.describeTopics(List.of()).stream()
                .filter(topic -> !ReservedNames.isInternalTopic(topic.getName())
                        && !ReservedNames.isDiscarded(topic.getName(), topic.getTopicId(), topic.getStatus()))
                .flatMap(topic -> LogScanner.partitionsOf(topic).stream())
                .filter(partition -> !selection.isByTime() || !chosen.contains(partition))
                .toList();
        LogWalk.Range range =
                Selection.ofTimes(commits.firstMs(), commits.lastMs(), Set.of()).range(transactionMs);
        Set<TopicPartition> torn = new TreeSet<>();
        Set<TopicPartition> unread = new TreeSet<>();
        try {
            scanner.run(
                    others,
                    partition -> {
                        HiddenRecords hidden = new HiddenRecords(existing, partition);
                        Selection here = chosen.contains(partition) ? selection : null;
                        LogWalk walk = new LogWalk(
                                partition,
                                range,
                                batch -> !(leavesPart(findings.producers, here, hidden, batch)
                                        && torn.add(partition.byName())));
                        return new LogScanner.Task(walk, () -> {
                            if (walk.state() != LogWalk.State.DONE) {
                                unread.add(partition.byName());
                            }
                        });
                    },
                    LogScanner.PATIENCE_MS);
        } catch (TidemarkException e) {
            findings.doubts.add(
                    "the selected transactions may have records in a topic that cannot be read: " + e.getMessage());
        }
        if (!torn.isEmpty()) {
            findings.doubts.add("the selected transactions may have other records in " + names(torn)
                    + "; select by time, in all their topics");
        } else if (!unread.isEmpty()) {
            findings.doubts.add(
                    "the selected transactions may have records in " + names(unread)
                            + ", which cannot be read up to their commits; see 'tidemark transaction list' and 'tidemark cluster health'");
        }
    }

    /** Whether a selected transaction may keep a visible record in this batch. The selection is null outside its partitions. */
    static boolean leavesPart(
            Producers producers, @Nullable Selection selection, HiddenRecords hidden, LogBatch batch) {
        if (!producers.mayShareTransaction(batch)) {
            return false;
        }
        List<HiddenRecords.Part> parts = hidden.of(batch);
        return batch.offsets(0, Long.MAX_VALUE)
                .anyMatch(offset ->
                        !HiddenRecords.hides(parts, offset) && (selection == null || !selection.hasOffset(offset)));
    }

    private static String names(Set<TopicPartition> partitions) {
        return Names.some(partitions.stream().map(TopicPartition::toString).toList(), NAMED_MAX);
    }
}
