// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.BackupLocation;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.Exposure;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The copies of a topic that a cluster knows, and the erasures that they have confirmed. */
public final class ErasedCopies {
    /** All brokers. The controller confirms it from their reports. */
    public static final String REPLICAS = "replicas";

    public static final String TIER = "tier";
    public static final String BROKER = "broker-";
    public static final String STANDBY = "standby-";
    public static final String BACKUP = "backup-";

    /** Before the id of the cluster from which this one has taken the topic over. */
    public static final String SOURCE = "source-";

    /** Before the name of a purged topic that lacked an erasure. */
    public static final String PURGED = "remains-";

    /** Before the tier id of a store that the cluster has replaced. It never confirms. */
    public static final String STORE = "store-";

    /** Before an erasure's id: an operator vouches that this topic needs no search for it. */
    public static final String VOUCHED = "erasure-";

    /** Why a tier or a repository stays pending after its objects are deleted. */
    public static final String VERSIONS =
            "the store keeps the deleted objects as versions or soft-deleted, or refuses to"
                    + " list those; dismiss it once they have expired";

    /** How a repository loses the records of a topic that no longer exists, and that no erasure can therefore name. */
    public static final String WITHOUT_TOPIC =
            "prune each repository beyond the topic's deletion, or restore it and repeat"
                    + " the erasure in that topic with --repeat and --repo";

    public static final int REASON_MAX_CHARS = 500;

    private ErasedCopies() {}

    public static String standby(MirrorReceipt receipt) {
        return STANDBY + receipt.getClusterId() + "/" + receipt.getLink();
    }

    public static String backup(ByteString locationId) {
        return BACKUP + HexFormat.of().formatHex(locationId.toByteArray());
    }

    /** Whether the name is that of a repository or a standby, which report their own progress. */
    public static boolean isOutside(String name) {
        return name.startsWith(BACKUP) || name.startsWith(STANDBY);
    }

    /** The entry by which an operator vouches that a topic needs no search for the erasure. */
    public static String vouched(Retraction erasure) {
        return VOUCHED + RetractedSpans.idOf(erasure);
    }

    /** The id of the cluster from which a promoted topic was taken over; empty for any other topic. */
    public static String oldSource(TopicStatus topic) {
        boolean isPromoted = topic.getForkEpochsCount() > 0 || topic.getState() == TopicState.TOPIC_STATE_PROMOTING;
        return isPromoted && topic.getOriginsCount() > 0 ? topic.getOrigins(0).getClusterId() : "";
    }

    /** Adds the old source of a promoted topic, unless it is dismissed or one of the standbys. It never reports as a source. */
    public static BackupStatus withOldSource(BackupStatus status, TopicStatus topic) {
        return withSource(status, oldSource(topic));
    }

    /** The same for a cluster id, unless that is empty. */
    public static BackupStatus withSource(BackupStatus status, String clusterId) {
        boolean isListed = of(status).stream()
                .map(ErasedCopy::getName)
                .anyMatch(name -> name.equals(SOURCE + clusterId) || name.startsWith(STANDBY + clusterId + "/"));
        return isListed || clusterId.isEmpty()
                ? status
                : status.toBuilder()
                        .addCopies(ErasedCopy.newBuilder().setName(SOURCE + clusterId))
                        .build();
    }

    /** The stored entry; an empty one if there is none. */
    public static ErasedCopy named(BackupStatus status, String name) {
        return status.getCopiesList().stream()
                .filter(copy -> copy.getName().equals(name))
                .findAny()
                .orElse(ErasedCopy.newBuilder().setName(name).build());
    }

    /** The names of the repositories and standbys whose last receipts the status has. */
    public static List<String> withReceipts(BackupStatus status) {
        Stream<String> repositories = Stream.concat(
                        Stream.of(status.getLocationId()),
                        status.getOtherLocationsList().stream().map(BackupLocation::getLocationId))
                .filter(id -> !id.isEmpty())
                .map(ErasedCopies::backup);
        Stream<String> standbys = Stream.of(status.getMirror(), status.getShowingMirror())
                .filter(receipt -> !receipt.getLink().isEmpty())
                .map(ErasedCopies::standby);
        return Stream.concat(repositories, standbys).distinct().toList();
    }

    /** Every copy that must confirm an erasure, by name. The brokers count as {@link #REPLICAS}. */
    public static List<ErasedCopy> of(BackupStatus status) {
        Map<String, ErasedCopy> all = new TreeMap<>();
        Stream.of(
                        Stream.of(REPLICAS),
                        withReceipts(status).stream(),
                        status.getCopiesList().stream().map(ErasedCopy::getName))
                .flatMap(names -> names)
                .filter(name -> !name.startsWith(BROKER) && !name.startsWith(VOUCHED))
                .forEach(name -> all.put(name, named(status, name)));
        // An old source that mirrors this cluster reports as a standby.
        return all.values().stream()
                .filter(copy -> !copy.getName().startsWith(SOURCE)
                        || all.keySet().stream()
                                .noneMatch(name ->
                                        name.startsWith(STANDBY + copy.getName().substring(SOURCE.length()) + "/")))
                .toList();
    }

    /** The time up to which a copy has carried out the erasures, or an operator has vouched for it. */
    public static long settledUntilMs(ErasedCopy copy) {
        return copy.getDismissed() ? Long.MAX_VALUE : Math.max(copy.getErasedUntilMs(), copy.getDismissedUntilMs());
    }

    /** The time up to which every copy has carried out the erasures. */
    public static long erasedUntilMs(BackupStatus status) {
        return erasedUntilMs(status, "");
    }

    /** The same for a report to the source of a link, which may once have mirrored this cluster and must not wait for itself. */
    public static long erasedUntilMs(BackupStatus status, String sourceClusterId) {
        return of(status).stream()
                .filter(copy -> !copy.getName().startsWith(STANDBY + sourceClusterId + "/"))
                .filter(copy -> !copy.getName().equals(SOURCE + sourceClusterId))
                .mapToLong(ErasedCopies::settledUntilMs)
                .min()
                .orElse(0);
    }

    /** Whether a store has objects of the topic that no broker can delete, so that only a dismissal ends its row. */
    public static boolean isKeptInStore(PurgedCopy copy) {
        return copy.getTierKeepsVersions() || copy.getInReplacedStore();
    }

    /** Completes the reason of a copy that an erasure must search. */
    public static String repeat(Retraction erasure) {
        return "run its 'tidemark topic erase' again with --repeat " + RetractedSpans.idOf(erasure) + ".CHECK";
    }

    /** Whether a backup may have read records that the row's search has not seen, even after its repository was searched. */
    public static boolean isExposed(Retraction erasure) {
        return erasure.getSearch().getExposure() != Exposure.EXPOSURE_UNSPECIFIED;
    }

    /** What an {@link #isExposed exposed} erasure needs of a repository. */
    public static String searchAgain(Retraction erasure) {
        return "a backup may read records that the search has not seen, from another log than the searched one; once the"
                + " replicas are clean, run the backup, and then " + repeat(erasure) + " and this repository as --repo";
    }

    /** The report that lifts a copy's rate limit. */
    public static BackupStatus hurry(ByteString topicId, String name) {
        return BackupStatus.newBuilder()
                .setTopicId(topicId)
                .addCopies(ErasedCopy.newBuilder().setName(name).setHurried(true))
                .build();
    }
}
