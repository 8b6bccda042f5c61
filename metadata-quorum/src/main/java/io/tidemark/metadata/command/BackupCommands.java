// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Table;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.RecordBackupsRequest;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.wire.ErasedCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The table of each topic's last backup, restore drill and mirror receipt, and the command that updates it. */
public final class BackupCommands {
    /** At most one row of bounded size per topic. */
    public static final Table<UUID, BackupStatus> TABLE =
            Table.of("backups", BackupStatus.parser(), BackupCommands::topicId).ownedByTopic(BackupCommands::topicId);

    /** The last purged topics, and all that lack an erasure. */
    public static final Table<UUID, PurgedCopy> PURGED =
            Table.of("purged-copies", PurgedCopy.parser(), row -> IdCodec.rowKey(row.getTopicId()));

    static final CommandFamily FAMILY = CommandFamily.of(new CommandType<>(
                    RecordBackups.class,
                    Caller.ADMIN,
                    FeatureLevel.TOPIC_STATES,
                    CommandCase.RECORD_BACKUPS,
                    (command, entry) -> entry.setRecordBackups(RecordBackupsRequest.newBuilder()
                            .addAllStatuses(command.results().stream()
                                    .map(Result::toRow)
                                    .toList())),
                    entry -> read(entry.getRecordBackups())))
            .withTables(TABLE, PURGED);

    private static final Pattern NAME = Pattern.compile("\\P{Cc}{1,255}");

    private static final Pattern COPY_NAME = Pattern.compile("\\P{Cc}{1,520}");

    private BackupCommands() {}

    /** Records results of a backup run or a restore drill. */
    public record RecordBackups(List<Result> results) implements ClusterCommand.Extension {}

    /**
     * A result for one topic.
     *
     * @param restorableUntilMs 0 to keep the recorded time
     * @param drill null to keep the recorded drill
     * @param copy null to keep the recorded mirror
     * @param leaderLoss null to keep the recorded leader-loss drill
     * @param failover null to keep the recorded failover drill
     * @param locationId identifies the reporting repository's location, whose earlier time is replaced even by 0
     * @param prune null to keep the recorded prune
     * @param nextReportWithinMs 0 to keep the recorded deadline of a continuous backup
     */
    public record Result(
            UUID topicId,
            long restorableUntilMs,
            @Nullable Drill drill,
            @Nullable Copy copy,
            @Nullable Drill leaderLoss,
            @Nullable Drill failover,
            @Nullable UUID locationId,
            @Nullable Drill prune,
            @Nullable ErasedCopy erased,
            long nextReportWithinMs) {
        /** A report on erasures alone. */
        public static Result of(UUID topicId, ErasedCopy erased) {
            return new Result(topicId, 0, null, null, null, null, null, null, erased, 0);
        }

        /** A row with only the reported fields. */
        public BackupStatus toRow() {
            BackupStatus.Builder row = BackupStatus.newBuilder()
                    .setTopicId(IdCodec.write(topicId))
                    .setRestorableUntilMs(restorableUntilMs)
                    .setNextReportWithinMs(nextReportWithinMs);
            if (locationId != null) {
                row.setLocationId(IdCodec.write(locationId));
            }
            if (drill != null) {
                row.setDrill(drill.toRow());
            }
            if (leaderLoss != null) {
                row.setLeaderLossDrill(leaderLoss.toRow());
            }
            if (failover != null) {
                row.setFailoverDrill(failover.toRow());
            }
            if (prune != null) {
                row.setPrune(prune.toRow());
            }
            if (erased != null) {
                row.addCopies(erased);
            }
            if (copy != null) {
                row.getMirrorBuilder()
                        .setClusterId(copy.clusterId())
                        .setLink(copy.link())
                        .setRecoveryPointMs(copy.recoveryPointMs())
                        .setHidesRetractions(copy.hidesRetractions());
            }
            return row.build();
        }
    }

    /** The outcome of a drill. */
    public record Drill(boolean passed, long recoveryTimeMs) {
        private static Drill of(RestoreDrillResult row) {
            return new Drill(row.getPassed(), row.getRecoveryTimeMs());
        }

        private RestoreDrillResult toRow() {
            return RestoreDrillResult.newBuilder()
                    .setPassed(passed)
                    .setRecoveryTimeMs(recoveryTimeMs)
                    .build();
        }
    }

    /** A mirror of the topic in another cluster. */
    public record Copy(String clusterId, String link, long recoveryPointMs, boolean hidesRetractions) {}

    /** Decodes the command. Unknown fields are dropped, so a client cannot grow a row. */
    public static RecordBackups read(RecordBackupsRequest request) throws MetadataFormatException {
        List<Result> results = new ArrayList<>();
        for (BackupStatus status : request.getStatusesList()) {
            results.add(new Result(
                    IdCodec.read(status.getTopicId(), "topic id"),
                    status.getRestorableUntilMs(),
                    status.hasDrill() ? Drill.of(status.getDrill()) : null,
                    status.hasMirror() ? readCopy(status.getMirror()) : null,
                    status.hasLeaderLossDrill() ? Drill.of(status.getLeaderLossDrill()) : null,
                    status.hasFailoverDrill() ? Drill.of(status.getFailoverDrill()) : null,
                    status.getLocationId().isEmpty() ? null : IdCodec.read(status.getLocationId(), "location id"),
                    status.hasPrune() ? Drill.of(status.getPrune()) : null,
                    status.getCopiesCount() > 0 ? readErased(status.getCopies(0)) : null,
                    status.getNextReportWithinMs()));
        }
        return new RecordBackups(List.copyOf(results));
    }

    private static ErasedCopy readErased(ErasedCopy copy) throws MetadataFormatException {
        if (!COPY_NAME.matcher(copy.getName()).matches()
                || Math.max(copy.getReason().length(), copy.getTierReason().length()) > ErasedCopies.REASON_MAX_CHARS) {
            throw new MetadataFormatException("a copy needs a printable name, and a reason of at most "
                    + ErasedCopies.REASON_MAX_CHARS + " characters");
        }
        return copy;
    }

    private static Copy readCopy(MirrorReceipt receipt) throws MetadataFormatException {
        if (!NAME.matcher(receipt.getClusterId()).matches()
                || !NAME.matcher(receipt.getLink()).matches()
                || receipt.getRecoveryPointMs() < 0) {
            throw new MetadataFormatException(
                    "a mirror receipt needs a cluster id and a link name of 1 to 255 printable characters, and a recovery point of at least 0");
        }
        return new Copy(
                receipt.getClusterId(), receipt.getLink(), receipt.getRecoveryPointMs(), receipt.getHidesRetractions());
    }

    private static UUID topicId(BackupStatus row) {
        return IdCodec.rowKey(row.getTopicId());
    }
}
