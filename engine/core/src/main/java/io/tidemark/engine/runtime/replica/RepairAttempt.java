// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Copy;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.log.LogRepair.Survey;
import io.tidemark.engine.log.Shortage;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.warning.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locates the corrupt ranges of one log, and rewrites each with the batches of other brokers or the tier. Blocks; used once. */
final class RepairAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(RepairAttempt.class);
    private static final int NAMED_RANGES_MAX = 5;
    private static final int ROUNDS_MAX = 3;

    private final PartitionKey key;
    private final LogRepair log;
    private final LogRepairs.Peers peers;
    private final LogRepairs.Uploads uploads;
    private final List<BrokerImage> others = new ArrayList<>();
    /** They have no replica, but may still have the log of a removed one. */
    private final List<BrokerImage> unassigned = new ArrayList<>();

    private final Set<Integer> silent = new TreeSet<>();
    /** The brokers whose batches were not enough for a range. */
    private final Set<Integer> offering = new TreeSet<>();

    private boolean isStoreSilent;

    /** What follows for the replica. Of several ranges, the one with the latest verdict in this order decides. */
    enum Verdict {
        INTACT,
        /** Another replica has the records in a form that does not fit, or a file is lost. */
        REFETCH,
        /** No replica has the records, so a refetch would stop at them and lose the copy of those behind them. */
        LOST,
        /** Only a replica or a store that has not responded may have the records. */
        WAITING
    }

    /** @param wasFutile whether no corruption was found at all */
    record Outcome(Verdict verdict, String problem, boolean wasFutile) {
        static final Outcome INTACT = new Outcome(Verdict.INTACT, "", false);

        void logIfNew(PartitionKey key, Outcome last) {
            if (verdict != Verdict.INTACT && !equals(last)) {
                LOG.warn("Failed to repair the log of {} in place: {}", key, problem);
            }
        }
    }

    RepairAttempt(PartitionKey key, LogRepair log, LogRepairs.Peers peers, LogRepairs.Uploads uploads) {
        this.uploads = uploads;
        this.key = key;
        this.log = log;
        this.peers = peers;
    }

    Outcome run(ClusterImage image, int brokerId) {
        PartitionImage partition = image.partition(key);
        for (int id : partition == null ? List.<Integer>of() : partition.replicas()) {
            BrokerImage other = image.brokers().get(id);
            if (id != brokerId && other != null) {
                others.add(other);
            }
        }
        image.brokers().values().stream()
                .filter(other -> other.brokerId() != brokerId && !other.fenced() && !others.contains(other))
                .forEach(unassigned::add);
        try {
            return repairAll(image, ROUNDS_MAX);
        } catch (IOException | RuntimeException failed) {
            return new Outcome(
                    Shortage.caused(failed) ? Verdict.WAITING : Verdict.REFETCH,
                    "its files cannot be checked or written: " + failed.getMessage(),
                    false);
        }
    }

    private Outcome repairAll(ClusterImage image, int roundsLeft) throws IOException {
        Survey survey = log.survey();
        Verdict verdict = survey.lostFile().isEmpty() ? Verdict.INTACT : Verdict.REFETCH;
        List<Range> left = new ArrayList<>();
        for (Range range : survey.ranges()) {
            Verdict own = repair(image, range);
            if (own == Verdict.INTACT) {
                LOG.info("Repaired offsets [{}, {}) of {} in place", range.fromOffset(), range.toOffset(), key);
            } else {
                left.add(range);
                verdict = own.compareTo(verdict) > 0 ? own : verdict;
            }
        }
        if (left.size() < survey.ranges().size()) {
            // The next survey reads back what was written.
            return roundsLeft > 0
                    ? repairAll(image, roundsLeft - 1)
                    : new Outcome(Verdict.REFETCH, "it is still corrupt after it was rewritten", false);
        }
        return verdict == Verdict.INTACT
                ? new Outcome(verdict, "", !survey.foundAny() && roundsLeft == ROUNDS_MAX)
                : new Outcome(verdict, describe(verdict, left, survey.lostFile()), false);
    }

    private Verdict repair(ClusterImage image, Range range) throws IOException {
        List<Stamped> offered = new ArrayList<>();
        if (log.rewrite(range, offered)) {
            return Verdict.INTACT;
        }
        boolean isIntactElsewhere = false;
        List<Integer> holders = new ArrayList<>();
        for (BrokerImage other : others) {
            boolean isSilent = other.fenced() || silent.contains(other.brokerId());
            Optional<Copy> copy = isSilent ? Optional.empty() : peers.read(other, key, range);
            if (copy.isEmpty()) {
                silent.add(other.brokerId());
                continue;
            }
            isIntactElsewhere |= copy.get().isIntact();
            if (offered.addAll(copy.get().batches())) {
                holders.add(other.brokerId());
            }
            if (log.rewrite(range, offered)) {
                return Verdict.INTACT;
            }
        }
        Optional<List<Stamped>> uploaded = isStoreSilent ? Optional.empty() : uploads.read(image, key, range);
        isStoreSilent = uploaded.isEmpty();
        if (offered.addAll(uploaded.orElse(List.of())) && log.rewrite(range, offered)) {
            return Verdict.INTACT;
        }
        if (isIntactElsewhere) {
            return Verdict.REFETCH;
        }
        for (BrokerImage other : List.copyOf(unassigned)) {
            Optional<Copy> copy = peers.read(other, key, range);
            if (copy.isEmpty()) {
                unassigned.remove(other);
            } else if (offered.addAll(copy.get().batches())) {
                holders.add(other.brokerId());
                if (log.rewrite(range, offered)) {
                    return Verdict.INTACT;
                }
            }
        }
        offering.addAll(holders);
        return silent.isEmpty() && !isStoreSilent ? Verdict.LOST : Verdict.WAITING;
    }

    private String describe(Verdict verdict, List<Range> left, String lostFile) {
        List<Range> ranges = left.stream()
                .filter(range -> range.fromOffset() < range.toOffset())
                .toList();
        if (ranges.isEmpty()) {
            return lostFile.isEmpty()
                    ? "the bytes before offset " + left.get(0).toOffset() + " are unreadable, but hold no records"
                    : lostFile;
        }
        List<String> named = ranges.stream()
                .limit(NAMED_RANGES_MAX)
                .map(range -> "[" + range.fromOffset() + ", " + range.toOffset() + ")")
                .toList();
        String more = ranges.size() > named.size() ? Names.andMore(ranges.size() - named.size()) + " ranges" : "";
        String cause =
                switch (verdict) {
                    case LOST ->
                        offering.isEmpty()
                                ? "no other replica has them intact"
                                : "brokers " + offering
                                        + " have some or all of them, possibly in *.damaged files, but those do not fit its file";
                    case WAITING ->
                        (silent.isEmpty() ? "the tier's store" : "brokers " + silent)
                                + ", which may have them, did not respond";
                    default -> "the copies of the other replicas do not fit its file";
                };
        return "offsets " + String.join(", ", named) + more + " are unreadable, and " + cause;
    }
}
