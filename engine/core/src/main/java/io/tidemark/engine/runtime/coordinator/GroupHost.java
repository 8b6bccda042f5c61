// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupBudget;
import io.tidemark.engine.group.GroupCoordinator;
import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.group.GroupTopics;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.group.LogRange;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a broker's group coordinators on one thread. It loads a coordinator when the broker becomes the leader of its
 * partition, and drops it when that leadership ends. Thread-safe.
 */
public final class GroupHost implements ImageListener {
    /** The reply to a request that exceeds the limit on pending requests, or its user's share of that. */
    public static final GroupReply TOO_MANY_PENDING =
            new GroupReply.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "too many group requests are pending");

    private static final GroupReply NO_COMMON_MEMORY = new GroupReply.Failed(
            GroupError.COORDINATOR_NOT_AVAILABLE,
            "the broker's common memory pool is used up; retry, delete unused groups or raise the broker's heap");

    private final Settings settings;
    private final MetadataClient metadata;
    private final CoordinatorParts parts;
    private final CoordinatorTopic topic;
    private final NavigableMap<PartitionKey, HostedGroups> hosted = new TreeMap<>();
    private final Ledger ledger = Ledger.ofJvm();
    private final PendingRequests pending =
            new PendingRequests(ledger.account(Budget.GROUP_REQUESTS, ledger.ceiling(Budget.GROUP_REQUESTS)));
    /** Counted separately, so that the requests of clients cannot keep a transaction from ending. */
    private final PendingRequests pendingMarkers = new PendingRequests(ledger.ceiling(Budget.TRANSACTION_ENDS));

    private final GroupBudget budget;
    /** A refresh of {@link #topics} visits every partition, so one for each request would stall a large, changing cluster. */
    private final Pacing refreshes;

    private GroupTopics topics = OffsetsTopic.readable(ClusterImage.EMPTY);
    /** The metadata index of {@link #topics}. Other threads can act on an image before its notification arrives here. */
    private long topicsIndex = -1;
    /** Regex subscriptions match only the topics that their member may describe, so they must be matched again. */
    private boolean hasNewAcls;

    private volatile Map<String, String> groupDefaults = Map.of();
    private volatile @Nullable LogRanges logRanges;

    /** Asks the leaders of partitions for their ranges. */
    @FunctionalInterface
    public interface LogRanges {
        /** Must not block. The result lacks the partitions whose leaders did not respond. */
        CompletableFuture<Map<PartitionKey, LogRange>> find(Set<PartitionKey> keys);
    }

    /**
     * Settings.
     *
     * @param groups settings of coordinators
     * @param partitionCount partitions of the offsets topic, when it is made
     * @param replicationFactor its replicas, when there are brokers enough
     * @param minInsyncReplicas this node's default for new topics
     */
    public record Settings(GroupSettings groups, int partitionCount, int replicationFactor, int minInsyncReplicas) {}

    /** Creates a host that serves nothing until started. It takes ownership of the executor and shuts it down. */
    public GroupHost(
            Settings settings,
            int brokerId,
            MetadataClient metadata,
            PartitionDirectory directory,
            ScheduledExecutorService thread,
            Clock clock) {
        this.settings = settings;
        this.budget = new GroupBudget(
                ledger.ceiling(Budget.GROUP_OFFSETS),
                settings.partitionCount(),
                FairShare::allows,
                ledger.claims(Budget.GROUP_OFFSETS));
        this.metadata = metadata;
        this.refreshes = new Pacing(clock);
        this.topic = new CoordinatorTopic(OffsetsTopic.NAME, metadata, brokerId, settings.replicationFactor());
        this.parts = new CoordinatorParts(
                brokerId, directory, new CoordinatorThread(thread, () -> clock.monotonicMs()), clock);
    }

    /** Sets the node's explicit defaults for group configs, by the names of their settings. */
    public void useGroupDefaults(Map<String, String> nodeSettings) {
        groupDefaults = nodeSettings;
    }

    /** Keeps an offset beyond the retention time while records after it may be unread. Call it before {@link #start}. */
    public void keepUnreadOffsets(LogRanges ranges) {
        logRanges = ranges;
    }

    /** The memory of all coordinators on this broker. */
    public GroupBudget budget() {
        return budget;
    }

    /** Follows the image from here on. */
    public void start() {
        metadata.addListener(this);
        parts.thread().start(this::tick);
    }

    /** Completes all pending requests and stops the thread. */
    public void stop() throws InterruptedException {
        parts.thread().stop(() -> {
            hosted.values().forEach(HostedGroups::resign);
            hosted.clear();
        });
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        boolean aclsChanged = !delta.tables().of(SecurityTables.ACLS).isEmpty();
        parts.thread().execute(() -> {
            hasNewAcls |= aclsChanged;
            follow(after);
        });
    }

    private void follow(ClusterImage image) {
        HostedCoordinator.follow(
                hosted,
                image.topic(OffsetsTopic.NAME),
                parts.brokerId(),
                (key, leaderEpoch) -> new HostedGroups(
                        parts,
                        key,
                        leaderEpoch,
                        new GroupCoordinator(leaderEpoch, settings.groups(), topics, budget)
                                .keepingUnreadOffsets(logRanges != null)
                                .withSessionTimeouts(this::sessionTimeoutMs)));
    }

    private int sessionTimeoutMs(Group group) {
        return group.isShare()
                ? GroupConfigs.inForce(metadata.image(), group.groupId(), groupDefaults)
                        .number(GroupConfigs.SHARE_SESSION_TIMEOUT_MS)
                : ConsumerTimes.of(metadata.image(), group.groupId(), settings.groups())
                        .sessionTimeoutMs();
    }

    private long tick() {
        refreshTopics();
        hosted.values().forEach(HostedGroups::tick);
        findWantedRanges();
        hosted.forEach((key, groups) -> {
            if (hasWithdrawnFrom(key)) {
                groups.failWaiting();
            }
        });
        topic.tick(parts.clock().monotonicMs());
        return hosted.values().stream().mapToLong(HostedGroups::nextTickMs).reduce(topic.nextTickMs(), Math::min);
    }

    /** One round of queries serves all coordinators whose checks fell into this tick. */
    private void findWantedRanges() {
        Set<PartitionKey> keys = new TreeSet<>();
        List<HostedGroups> asking = new ArrayList<>();
        for (HostedGroups groups : hosted.values()) {
            Set<PartitionKey> wanted = groups.takeWantedRanges();
            if (!wanted.isEmpty()) {
                keys.addAll(wanted);
                asking.add(groups);
            }
        }
        LogRanges leaders = logRanges;
        if (leaders != null && !keys.isEmpty()) {
            var unused = leaders.find(keys).thenAccept(ranges -> parts.thread()
                    .execute(() ->
                            asking.stream().filter(hosted::containsValue).forEach(groups -> groups.onRanges(ranges))));
        }
    }

    private void refreshTopics() {
        ClusterImage image = metadata.image();
        if (hasNewAcls || image.index() != topicsIndex) {
            topicsIndex = image.index();
            refreshes.run(() -> useTopics(OffsetsTopic.readable(image)));
        }
    }

    private void useTopics(GroupTopics readable) {
        if (hasNewAcls || !readable.equals(topics)) {
            hasNewAcls = false;
            topics = readable;
            hosted.values().forEach(groups -> groups.onTopics(readable));
        }
    }

    /** Whether a response without the newest topics and forks would be wrong, or leave a member idle until its next heartbeat. */
    private static boolean needsNewestTopics(GroupRequest request) {
        return request instanceof GroupRequest.Describe
                || request instanceof GroupRequest.DeleteOffsets
                || request instanceof GroupRequest.ShareStateChange
                || (request instanceof KafkaGroupRequest.ConsumerHeartbeat consumer
                        && consumer.caller().epoch() == 0)
                || (request instanceof KafkaGroupRequest.ShareHeartbeat share && share.memberEpoch() == 0);
    }

    /** Hands a request to the group's coordinator, if that is here; the answer comes once, on the group thread. */
    public void request(GroupRequest request, Consumer<GroupReply> reply) {
        request(FairShare.EXEMPT, request, reply);
    }

    /** The same, within this user's shares of the memory for groups and of the pending requests. */
    public void request(String user, GroupRequest request, Consumer<GroupReply> reply) {
        PartitionKey key = partitionOf(request.groupId());
        submit(user, request, reply, counted -> {
            HostedGroups groups = key == null ? null : hosted.get(key);
            if (groups == null || hasWithdrawnFrom(key)) {
                counted.accept(HostedGroups.notCoordinator());
            } else {
                // The caller may know of a topic or a fork that was recorded since the last tick.
                if (needsNewestTopics(request) || refreshes.isDue()) {
                    refreshTopics();
                }
                budget.onBehalfOf(
                        user, () -> groups.onRequest(request, answer -> counted.accept(explained(user, answer))));
            }
        });
    }

    private GroupReply explained(String user, GroupReply reply) {
        if (!(reply instanceof GroupReply.Failed failed && failed.error() == GroupError.COORDINATOR_NOT_AVAILABLE)) {
            return reply;
        }
        if (budget.isBacklogged(user)) {
            return TOO_MANY_PENDING;
        }
        return ledger.isShort(Budget.GROUP_OFFSETS) ? NO_COMMON_MEMORY : reply;
    }

    /** Describes all groups that are coordinated here: one answer for each coordinator, all at once. */
    public void describeAll(Consumer<List<GroupReply>> reply) {
        boolean isTaken = parts.thread().execute(() -> {
            refreshTopics();
            List<HostedGroups> all = List.copyOf(hosted.values());
            List<GroupReply> answers = new ArrayList<>();
            if (all.isEmpty()) {
                reply.accept(answers);
            }
            all.forEach(groups -> groups.onRequest(new GroupRequest.DescribeAll(), answer -> {
                answers.add(answer);
                if (answers.size() == all.size()) {
                    reply.accept(answers);
                }
            }));
        });
        if (!isTaken) {
            reply.accept(
                    List.of(new GroupReply.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "the broker is stopping")));
        }
    }

    /** The committed groups of each coordinator here. It copies nothing, and does not confirm the leadership. */
    public CompletableFuture<List<Groups>> committed() {
        return CompletableFuture.supplyAsync(
                () -> hosted.values().stream().map(HostedGroups::committed).toList(),
                parts.thread().executor());
    }

    /** The committed groups of a partition; empty unless its coordinator is here and has applied the records below the offset. */
    public CompletableFuture<Optional<Groups>> committed(PartitionKey key, long endOffset) {
        return CompletableFuture.supplyAsync(
                () -> Optional.ofNullable(hosted.get(key)).map(groups -> groups.committedThrough(endOffset)),
                parts.thread().executor());
    }

    /**
     * Counts a request as pending while it waits for something else, such as a transaction's grant.
     *
     * @return to be run once, when that wait ends; null if the request exceeds the limit or its user's share
     */
    public @Nullable Runnable hold(String user, GroupRequest request) {
        PendingRequests.Charge charge = pending.admit(user, request);
        return charge == null ? null : charge::onAnswered;
    }

    private void submit(
            String user, GroupRequest request, Consumer<GroupReply> reply, Consumer<Consumer<GroupReply>> work) {
        PendingRequests.Charge charge =
                (request instanceof GroupRequest.EndTransaction ? pendingMarkers : pending).admit(user, request);
        if (charge == null) {
            reply.accept(TOO_MANY_PENDING);
            return;
        }
        Consumer<GroupReply> counted = answer -> {
            charge.onAnswered();
            reply.accept(answer);
        };
        boolean isQueued = parts.thread().execute(() -> {
            work.accept(counted);
            charge.onHandled();
        });
        if (!isQueued) {
            counted.accept(HostedGroups.notCoordinator());
        }
    }

    /** The partition of the offsets topic that a group belongs to; null while there is no such topic. */
    public @Nullable PartitionKey partitionOf(String groupId) {
        TopicImage offsets = metadata.image().topic(OffsetsTopic.NAME);
        if (offsets == null) {
            return null;
        }
        return new PartitionKey(
                offsets.topicId(),
                OffsetsTopic.partitionOf(groupId, offsets.partitions().size()));
    }

    /** See {@link PartitionDirectory#hasWithdrawnFrom}; false without a partition. */
    public boolean hasWithdrawnFrom(@Nullable PartitionKey key) {
        return key != null && parts.directory().hasWithdrawnFrom(key);
    }

    /** Asks the controller to create the offsets topic. The client that needs it retries. */
    public void createTopic() {
        topic.create(image -> OffsetsTopic.creation(
                image, settings.partitionCount(), settings.replicationFactor(), settings.minInsyncReplicas()));
    }
}
