// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandAnswer.PartitionOutcome;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.CommitTier;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Decides what brokers report about the tier. Only a committed row allows a replica to delete its local records. */
final class TierCommits {
    private static final Pattern TIER_ID = Pattern.compile("[A-Za-z0-9-]{1,64}");
    private static final int KEY_CHARS_MAX = 256;

    private TierCommits() {}

    static Decision identify(ClusterDraft cluster, TierCommands.Identify command) {
        if (!TIER_ID.matcher(command.identity().getTierId()).matches()) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST, "a tier id has 1 to 64 letters, digits and hyphens");
        }
        if (!command.identity().getReplacedTierId().isEmpty()) {
            return TierRenewal.decide(cluster, command.identity());
        }
        TierIdentity known = Tiers.identity(cluster.before());
        TierIdentity next = command.identity();
        boolean isHeartbeat = next.getHeartbeatsCount() > 0 && !next.equals(known);
        if (isHeartbeat && !follows(known, next)) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION, "the heartbeat does not follow the tier's newest one");
        }
        if (isHeartbeat || known.getTierId().isEmpty()) {
            cluster.put(Tiers.IDENTITY, next);
        }
        return cluster.done();
    }

    /** A broker with an outdated image takes the cluster's later heartbeats for foreign ones. */
    private static boolean follows(TierIdentity known, TierIdentity next) {
        int count = next.getHeartbeatsCount();
        return next.getTierId().equals(known.getTierId())
                && Math.max(count, next.getForeignHeartbeatsCount()) <= Tiers.HEARTBEATS_MAX
                && Tiers.lastHeartbeat(known).equals(count == 1 ? "" : next.getHeartbeats(count - 2));
    }

    static Decision forget(ClusterDraft cluster, TierCommands.Forget command) {
        for (ByteString bytes : command.request().getTopicIdsList()) {
            UUID topicId = Uuids.of(bytes);
            if (!cluster.before().topics().containsKey(topicId)) {
                Tiers.rowsOf(cluster.rows(Tiers.TABLE), topicId)
                        .forEach(row -> cluster.remove(Tiers.TABLE, Tiers.key(row)));
            }
        }
        return cluster.done();
    }

    static Decision commit(ClusterDraft cluster, TierCommands.Commit command) {
        CommitTier request = command.request();
        BrokerLife sender = new BrokerLife(request.getBrokerId(), request.getBrokerEpoch());
        if (Incarnations.current(cluster, sender) == null) {
            return Incarnations.refuse(cluster, sender);
        }
        List<PartitionOutcome> outcomes = new ArrayList<>();
        for (TierChange change : request.getChangesList()) {
            PartitionKey key = new PartitionKey(Uuids.of(change.getTopicId()), change.getPartition());
            outcomes.add(new PartitionOutcome(key, apply(cluster, sender.brokerId(), key, change), null));
        }
        return cluster.done(
                new CommandAnswer(ErrorCode.ERROR_CODE_UNSPECIFIED, "", cluster.index(), -1, null, outcomes, -1));
    }

    private static ErrorCode apply(ClusterDraft cluster, int brokerId, PartitionKey key, TierChange change) {
        TopicImage topic = cluster.liveTopic(key.topicId());
        PartitionImage partition = cluster.partition(key);
        if (topic == null || partition == null) {
            return ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
        }
        boolean isRepair = change.getRepair() && cluster.before().featureLevel() >= FeatureLevel.REPAIRS_BY_REPLICAS;
        if (isDeposed(partition, isRepair ? partition.leader() : brokerId, change)) {
            return ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH;
        }
        TierRecord row = Tiers.row(cluster.rows(Tiers.TABLE), key);
        if (!(Tiers.isEnabled(topic) || Tiers.isLeaving(row)) || row.getMounted() || change.getStartOffset() < 0) {
            return ErrorCode.ERROR_CODE_INVALID_REQUEST;
        }
        if (isRepair) {
            return repair(cluster, row, change);
        }
        // A voter that does not know the field must decide the same.
        if ((change.getLeave() || change.getSettlesStart())
                && cluster.before().featureLevel() >= FeatureLevel.GRADUAL_TIER_EXIT) {
            return leave(cluster, partition, row, change);
        }
        if (change.hasContent() ? isOutdated(row, change) : isLateOpening(cluster, row, change)) {
            return ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
        }
        if (change.hasContent() && !continues(row, change)) {
            return ErrorCode.ERROR_CODE_INVALID_REQUEST;
        }
        cluster.put(Tiers.TABLE, change.hasContent() ? replaced(row, change) : trimmed(row, change));
        return ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    /** A broker that does not lead may name other objects for the row's records, but may neither add nor drop any. */
    private static ErrorCode repair(ClusterDraft cluster, TierRecord row, TierChange change) {
        if (row.getClosed() || (change.hasContent() && isOutdated(row, change))) {
            return ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
        }
        TierRecord next = change.hasContent()
                ? replaced(row, change)
                : row.toBuilder().setSuspectKey(change.getSuspectKey()).build();
        boolean keepsBounds =
                next.getContent().getStartOffset() == row.getContent().getStartOffset()
                        && next.getContent().getEndOffset() == row.getContent().getEndOffset();
        if (!keepsBounds
                || change.getRecoveredVersion() != 0
                || change.getSuspectKey().length() > KEY_CHARS_MAX
                || (change.hasContent() && !continues(row, change))) {
            return ErrorCode.ERROR_CODE_INVALID_REQUEST;
        }
        cluster.put(Tiers.TABLE, next);
        return ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    /** A follower that fetches in the new leader epoch has seen the row, so the local start that it reports is final. */
    private static ErrorCode leave(ClusterDraft cluster, PartitionImage partition, TierRecord row, TierChange change) {
        if (!Tiers.isLeaving(row)) {
            return ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
        }
        if (partition.leaderEpoch() < row.getLeavingEpoch()) {
            PartitionDraft draft = new PartitionDraft(partition);
            draft.bumpLeaderEpoch();
            cluster.put(Tiers.key(row), draft);
        } else if (change.getSettlesStart()) {
            cluster.put(
                    Tiers.TABLE,
                    trimmed(row, change).toBuilder()
                            .setLeavingStartSettled(true)
                            .build());
        } else {
            cluster.put(Tiers.TABLE, Tiers.closed(row));
        }
        return ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    /** A former leader's records may have been lost in an unclean election, or voided by a failback. */
    private static boolean isDeposed(PartitionImage partition, int brokerId, TierChange change) {
        return partition.leader() != brokerId || partition.leaderEpoch() != change.getLeaderEpoch();
    }

    /** The new root was derived from the expected one, whose successors may have released objects that it lists. */
    private static boolean isOutdated(TierRecord row, TierChange change) {
        return row.getClosed()
                || row.getVersion() != change.getExpectedVersion()
                || row.getContent().getEndOffset() != change.getExpectedEndOffset();
    }

    /** While tiering was off, the replicas may have deleted records beyond the log end in an earlier request. */
    private static boolean isLateOpening(ClusterDraft cluster, TierRecord row, TierChange change) {
        return row.getClosed()
                && row.getVersion() != change.getExpectedVersion()
                && cluster.before().featureLevel() >= FeatureLevel.FENCED_TIER_OPENING;
    }

    /** Whether the new content has every record of the old. A recovered root may have a later start. */
    private static boolean continues(TierRecord row, TierChange change) {
        TierContent content = change.getContent();
        return isWellFormed(content)
                && content.getEndOffset() >= row.getContent().getEndOffset()
                && (change.getRecoveredVersion() == 0
                        ? content.getStartOffset() <= row.getContent().getStartOffset()
                        : change.getRecoveredVersion() > row.getVersion());
    }

    static boolean isWellFormed(TierContent content) {
        int count = content.getEpochsCount();
        return content.getStartOffset() >= 0
                && content.getStartOffset() <= content.getEndOffset()
                && (content.getStartOffset() == content.getEndOffset()
                        || !content.getRootKey().isEmpty())
                && count <= Tiers.EPOCHS_MAX
                && count == content.getEpochOffsetsCount()
                && IntStream.range(1, count)
                        .allMatch(i -> content.getEpochs(i) > content.getEpochs(i - 1)
                                && content.getEpochOffsets(i) > content.getEpochOffsets(i - 1));
    }

    private static TierRecord replaced(TierRecord row, TierChange change) {
        long startOffset = row.getContent().getStartOffset();
        return row.toBuilder()
                .setVersion(Math.max(row.getVersion() + 1, change.getRecoveredVersion()))
                .setContent(Tiers.from(change.getContent(), Math.max(startOffset, change.getStartOffset())))
                .build();
    }

    private static TierRecord trimmed(TierRecord row, TierChange change) {
        if (row.getClosed()) {
            return row.toBuilder()
                    .setClosed(false)
                    .setContent(Tiers.emptyAt(change.getStartOffset()))
                    .setLooseEndOffset(change.getLogEndOffset())
                    .build();
        }
        TierContent content = Tiers.from(row.getContent(), change.getStartOffset());
        boolean dropsRoot = !content.getRootKey().equals(row.getContent().getRootKey());
        return row.toBuilder()
                .setVersion(row.getVersion() + (dropsRoot ? 1 : 0))
                .setContent(content)
                .build();
    }
}
