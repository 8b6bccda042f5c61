// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.text.ControlCharacters;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads a selection from the cluster, and checks that it has every record of its transactions. */
final class Survey {
    private static final int NAMED_MAX = 10;

    /** Only a user who sees every topic sees this arbitrary one. */
    private static final String ANY_TOPIC = new UUID(0, 0).toString();

    private final Admin admin;
    private final LogScanner scanner;
    private final List<TransferPartition> partitions;
    private final Selection selection;
    private final Function<TransferPartition, List<Retraction>> existing;
    private final boolean allowsPartial;
    private final Map<ByteString, TopicDescription> topics = new LinkedHashMap<>();
    private boolean selectsCopiedTransactions;

    /** Those with selected records that have no producer. */
    private final Set<String> restoredTopics = new TreeSet<>();

    /** @param allowsPartial saves the search for the other records of the transactions */
    Survey(
            Admin admin,
            LogScanner scanner,
            List<TransferPartition> partitions,
            Selection selection,
            Function<TransferPartition, List<Retraction>> existing,
            boolean allowsPartial) {
        this.admin = admin;
        this.scanner = scanner;
        this.partitions = partitions;
        this.selection = selection;
        this.existing = existing;
        this.allowsPartial = allowsPartial;
        admin.describeTopics(List.of()).forEach(topic -> topics.put(topic.getTopicId(), topic));
    }

    /** @param compacted the ids of the chosen topics that are */
    Findings run(GroupPositions groups, Set<ByteString> compacted) {
        Findings findings = tally(groups, compacted);
        reportUnread(findings);
        if (!allowsPartial) {
            findings.producers.commits().ifPresent(commits -> findOtherParts(findings, commits, compacted));
        }
        return findings;
    }

    private Lineage lineage(TransferPartition partition, Set<ByteString> compacted) {
        return Lineage.of(
                topics.getOrDefault(partition.topicId(), TopicDescription.getDefaultInstance()),
                partition.partition(),
                compacted.contains(partition.topicId()));
    }

    private Findings tally(GroupPositions groups, Set<ByteString> compacted) {
        Findings findings = new Findings();
        Map<TransferPartition, UndatedRecords> checks = new LinkedHashMap<>();
        scanner.run(
                partitions,
                partition -> {
                    PartitionTally tally = new PartitionTally(
                            partition,
                            selection,
                            existing.apply(partition),
                            findings.producers,
                            groups.marks(partition.byName()));
                    Lineage lineage = lineage(partition, compacted);
                    UndatedRecords undated = new UndatedRecords(lineage);
                    checks.put(partition, undated);
                    LogWalk walk =
                            new LogWalk(partition, lineage.range(selection.in(partition), allowsPartial), batch -> {
                                if (tally.accept(batch)) {
                                    undated.accept(batch);
                                    selectsCopiedTransactions |= lineage.isCopiedTransaction(batch);
                                    if (lineage.mayHaveLostProducer(batch)) {
                                        restoredTopics.add(partition.topic());
                                    }
                                }
                                return true;
                            });
                    return new LogScanner.Task(walk, () -> {
                        findings.add(walk, tally, groups);
                        undated.onEnd(walk);
                    });
                },
                LogScanner.PATIENCE_MS);
        checks.forEach((partition, undated) -> {
            long patienceMs = LogScanner.PATIENCE_MS / (findings.undated.isEmpty() ? 1 : 10);
            if (undated.mayHaveTransactions(partition, walk -> scanner.run(walk, patienceMs))) {
                findings.undated.add(partition.byName());
            }
        });
        return findings;
    }

    private void reportUnread(Findings findings) {
        if (!findings.blocked.isEmpty()) {
            List<String> places = findings.blocked.entrySet().stream()
                    .map(entry -> entry.getKey() + " from offset " + entry.getValue())
                    .toList();
            findings.doubts.add(WarningCode.SELECTION_UNREAD.of(
                    subjects(findings.blocked.keySet()),
                    openTransactions(findings.blocked.keySet()) + " keeps the plan from reading "
                            + Names.some(places, NAMED_MAX)
                            + "; wait for it to end, or run 'tidemark transaction abort ID'"));
        }
        if (!findings.unconfirmed.isEmpty()) {
            (findings.producers.commits().isPresent() ? findings.doubts : findings.others)
                    .add(
                            WarningCode.SELECTION_UNREAD.of(
                                    subjects(findings.unconfirmed),
                                    "records of the selection may still be arriving in " + names(findings.unconfirmed)
                                            + "; stop the faulty producer, check 'tidemark cluster health' and the clocks, and run the command again"));
        }
        if (!findings.missed.isEmpty()) {
            List<String> places = findings.missed.entrySet().stream()
                    .map(entry -> entry.getKey() + " at offsets " + entry.getValue())
                    .toList();
            findings.others.add(
                    WarningCode.SELECTION_TIMES_APPROXIMATE.of(
                            subjects(findings.missed.keySet()),
                            "the records of " + Names.some(places, NAMED_MAX)
                                    + " are not selected, but may have arrived in the window: their times are approximate, as"
                                    + " after a pause or an outage of a mirror; check them, and select the bad ones with --offsets"));
        }
        if (!findings.undated.isEmpty()) {
            findings.doubts.add(WarningCode.SELECTION_LACKS_COMMIT_TIMES.of(
                    subjects(findings.undated),
                    "the selected records in " + names(findings.undated)
                            + " were restored, copied or compacted, and no longer show whether they belong to transactions; if"
                            + " their producers use transactions, check the first and last offsets"));
        }
        if (!restoredTopics.isEmpty()) {
            findings.warnings.add("if " + Names.brief(restoredTopics)
                    + " had transactions and was restored below feature level 12, their records count as plain writes;"
                    + " check the first and last offsets");
        }
        if (findings.abortedUnseen > 0 && !scanner.readsAborted) {
            findings.warnings.add("keys and headers cannot select among " + findings.abortedUnseen
                    + " aborted records, which Kafka's consumers get unless they set read_committed; to hide bad ones,"
                    + " filter 'tidemark consume --isolation-level read_uncommitted -o json' for --records");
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
                    open.add(ControlCharacters.escape(listed.getTransactionalId()) + " (producer "
                            + listed.getProducer().getProducerId() + ")");
                }
            }
        } catch (TidemarkException e) {
            return "an open transaction (" + e.getMessage() + ")";
        }
        return open.isEmpty() ? "an open transaction" : "the open transaction of " + Names.some(open, NAMED_MAX);
    }

    /** Markers do not list a transaction's partitions, so this reads the time of the commits in all others. */
    private void findOtherParts(Findings findings, Producers.Commits commits, Set<ByteString> compacted) {
        if (findings.producers.omitsCommits()) {
            doubt(
                    findings,
                    Set.of(),
                    "the transactions of more than " + Producers.TRACKED_MAX + " producers cannot be checked");
            return;
        } else if (!admin.security().mayDescribeTopic(ANY_TOPIC)) {
            doubt(
                    findings,
                    Set.of(),
                    "the selected transactions may have records in topics that this user may not describe");
            return;
        }
        TransactionParts parts = new TransactionParts(findings.producers);
        Set<TopicPartition> unread = new TreeSet<>();
        try {
            readParts(parts, findings.producers, commits, compacted, unread);
        } catch (TidemarkException e) {
            doubt(
                    findings,
                    Set.of(),
                    "the selected transactions may have records in a topic that cannot be read: " + e.getMessage());
        }
        Set<TopicPartition> torn = parts.torn();
        unread.removeAll(findings.blocked.keySet());
        if (!torn.isEmpty()) {
            doubt(
                    findings,
                    torn,
                    "the selected transactions may have other records in " + names(torn)
                            + "; name all their topics, and select whole transactions, as a window of time does");
        } else if (!unread.isEmpty()) {
            doubt(
                    findings,
                    unread,
                    "the selected transactions may have records in " + names(unread)
                            + ", which cannot be read up to their commits; see 'tidemark transaction list' and 'tidemark cluster health'");
        }
    }

    private void readParts(
            TransactionParts parts,
            Producers producers,
            Producers.Commits commits,
            Set<ByteString> compacted,
            Set<TopicPartition> unread) {
        Set<TransferPartition> chosen = Set.copyOf(partitions);
        Map<ByteString, Long> createdMs = creationTimes();
        List<TransferPartition> all = topics.values().stream()
                .filter(topic -> !ReservedNames.isInternalTopic(topic.getName())
                        && !ReservedNames.isDiscarded(topic.getName(), topic.getTopicId(), topic.getStatus()))
                .flatMap(topic -> LogScanner.partitionsOf(topic).stream())
                .toList();
        scanner.run(
                all,
                partition -> {
                    HiddenRecords hidden = new HiddenRecords(existing.apply(partition), partition);
                    Selection here = chosen.contains(partition) ? selection.in(partition) : null;
                    // A window leaves out only batches that lack their commit time, and arrived before it.
                    long lastMs = here != null && here.isWholeWindow() ? commits.firstMs() : commits.lastMs();
                    Lineage lineage = lineage(partition, compacted);
                    // A transaction of this cluster has no part among the records that a mirror or a mount gets from
                    // another.
                    boolean skipsCopies = !selectsCopiedTransactions && !lineage.isPromoted();
                    long restoredMs = createdMs.getOrDefault(partition.topicId(), Long.MAX_VALUE);
                    LogWalk walk = new LogWalk(
                            partition,
                            lineage.range(Selection.ofTimes(commits.firstMs(), lastMs, Set.of()), skipsCopies),
                            batch -> (lineage.isRestoredTransaction(batch) && producers.commitsAfter(batch, restoredMs))
                                    || parts.accept(partition.byName(), here, hidden, batch));
                    return new LogScanner.Task(walk, () -> {
                        if (walk.state() != LogWalk.State.DONE) {
                            unread.add(partition.byName());
                        }
                    });
                },
                LogScanner.PATIENCE_MS);
    }

    /** By topic id, as far as the cluster has them and shows them to this user. */
    private Map<ByteString, Long> creationTimes() {
        try {
            return admin.listTopicLifetimes(0).getTopicsList().stream()
                    .filter(topic -> topic.getCreatedMs() > 0)
                    .collect(Collectors.toMap(TopicLifetime::getTopicId, TopicLifetime::getCreatedMs, Math::max));
        } catch (TidemarkException unknown) {
            return Map.of();
        }
    }

    private static void doubt(Findings findings, Set<TopicPartition> partitions, String message) {
        findings.doubts.add(WarningCode.SELECTION_SPLITS_TRANSACTIONS.of(subjects(partitions), message));
    }

    private static List<String> subjects(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::toString).toList();
    }

    private static String names(Set<TopicPartition> partitions) {
        return Names.some(subjects(partitions), NAMED_MAX);
    }
}
