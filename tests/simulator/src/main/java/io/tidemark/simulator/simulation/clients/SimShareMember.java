// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_GAP;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;

import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.request.share.ShareConnection;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimShares;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.v1.ShareHeartbeatRequest;
import io.tidemark.v1.ShareHeartbeatResponse;
import io.tidemark.v1.SharePartitionRequest;
import io.tidemark.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * A member of a share group, with one session for each broker. Until it is calmed it also releases, rejects, renews and forgets
 * records, works slowly, and drops or closes its sessions. The broker may learn of a dropped connection after the next one has opened.
 */
public final class SimShareMember extends SimClient {
    private static final long HEARTBEAT_MICROS = 400_000;
    private static final long TIMEOUT_MICROS = 2_500_000;

    /** Mostly within a lock's duration, and long enough for a leader change. */
    private static final long SLOW_JOB_MICROS = 1_300_000;

    private final String group;
    private final String id;
    private final List<String> topics;
    private final QueueJournal journal;
    private final Calls calls = new Calls(this, 0, 0.01);
    private final Map<Integer, Session> sessions = new TreeMap<>();
    private final SortedSet<PartitionKey> assigned = new TreeSet<>();
    private int memberEpoch;
    private boolean isCalm;

    /** A connection to one broker, and the session on it. */
    private final class Session {
        final int broker;
        final SimConnection connection;
        final RequestContext context;
        final SortedSet<PartitionKey> partitions = new TreeSet<>();

        /** For each acquired offset, whether it has a record. */
        final SortedMap<PartitionKey, SortedMap<Long, Boolean>> held = new TreeMap<>();

        /** The broker's end of the connection, in each incarnation that a request has reached. */
        final Map<SimBroker, ShareConnection> ends = new LinkedHashMap<>();

        int epoch;
        boolean isDropped;

        Session(int broker) {
            this.broker = broker;
            this.connection = new SimConnection(stage().network(), node(), broker);
            this.context = new RequestContext(Principal.ANONYMOUS, "simulated", id + ":" + broker, "");
            connection.onBroken(SimShareMember.this, () -> drop(this));
        }
    }

    public SimShareMember(Stage stage, int node, String group, List<String> topics, QueueJournal journal) {
        super(stage, node);
        this.group = group;
        this.id = "member" + node;
        this.topics = topics;
        this.journal = journal;
        heartbeat();
    }

    /** From now on it accepts every record. */
    public void calm() {
        isCalm = true;
    }

    private boolean misbehaves(double chance) {
        return !isCalm && prng().chance(chance);
    }

    private void heartbeat() {
        refresh();
        TopicImage offsets = topic(OffsetsTopic.NAME);
        PartitionKey key = offsets == null
                ? null
                : new PartitionKey(
                        offsets.topicId(),
                        OffsetsTopic.partitionOf(group, offsets.partitions().size()));
        ShareHeartbeatRequest request = ShareHeartbeatRequest.newBuilder()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(memberEpoch)
                .addAllTopics(topics)
                .build();
        calls.<ShareHeartbeatResponse>call(
                calls.leaderOf(key),
                (broker, context, respond) ->
                        broker.coordinators().reply(broker.coordinators().shareHeartbeat(context, request), respond),
                response -> {
                    if (response != null && !Calls.isRetriable(response.getError())) {
                        memberEpoch = response.getMemberEpoch();
                        assigned.clear();
                        response.getAssignmentList().forEach(topic -> topic.getPartitionsList()
                                .forEach(number ->
                                        assigned.add(new PartitionKey(Uuids.of(topic.getTopicId()), number))));
                    }
                    assigned.stream()
                            .map(calls::leaderOf)
                            .filter(broker -> broker >= 0 && !sessions.containsKey(broker))
                            .forEach(this::open);
                    world().after(HEARTBEAT_MICROS, this, World.CLIENT, this::heartbeat);
                });
    }

    private void open(int broker) {
        Session session = new Session(broker);
        sessions.put(broker, session);
        send(session);
    }

    private void drop(Session session) {
        if (session.isDropped) {
            return;
        }
        session.isDropped = true;
        session.connection.close();
        sessions.remove(session.broker);
        session.ends.forEach((broker, end) -> closeLater(broker, end));
    }

    private void closeLater(SimBroker broker, ShareConnection end) {
        world().after(prng().between(100, 700_000), broker, World.TASK, () -> {
            journal.onClosing(id);
            end.close();
        });
    }

    private void send(Session session) {
        if (session.isDropped) {
            return;
        }
        ShareFetchRequest request = requestOf(session);
        int epoch = session.epoch;
        session.connection.toServer(target -> serve((SimBroker) target, session, request));
        world().after(TIMEOUT_MICROS, this, World.CLIENT, () -> {
            if (session.epoch == epoch) {
                drop(session);
            }
        });
    }

    private ShareFetchRequest requestOf(Session session) {
        SortedSet<PartitionKey> wanted = new TreeSet<>(assigned);
        wanted.removeIf(key -> calls.leaderOf(key) != session.broker);
        ShareFetchRequest.Builder request = ShareFetchRequest.newBuilder()
                .setGroupId(group)
                .setMemberId(id)
                .setSessionEpoch(session.epoch > 0 && misbehaves(0.01) ? -1 : session.epoch)
                .setMaxWaitMs((int) prng().between(0, 400))
                .setMaxRecords((int) prng().between(1, 10))
                .setExactMaxRecords(prng().chance(0.5));
        SortedSet<PartitionKey> listed = new TreeSet<>(wanted);
        listed.removeAll(session.partitions);
        listed.addAll(session.held.keySet());
        listed.forEach(key -> request.addPartitions(acknowledge(key, session.held.getOrDefault(key, new TreeMap<>()))));
        session.held.values().removeIf(Map::isEmpty);
        session.partitions.addAll(listed);
        session.partitions.stream()
                .filter(key -> !wanted.contains(key))
                .forEach(key -> request.addForgotten(TopicPartitions.newBuilder()
                        .setTopicId(WireIds.toWire(key.topicId()))
                        .addPartitions(key.partition())));
        session.partitions.retainAll(wanted);
        return request.build();
    }

    /** Only renewed records stay in {@code held}. */
    private SharePartitionRequest acknowledge(PartitionKey key, SortedMap<Long, Boolean> held) {
        SharePartitionRequest.Builder partition = SharePartitionRequest.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .setPartition(key.partition());
        held.entrySet().removeIf(entry -> {
            ShareAcknowledgeType type = entry.getValue() ? SHARE_ACKNOWLEDGE_TYPE_ACCEPT : SHARE_ACKNOWLEDGE_TYPE_GAP;
            if (entry.getValue() && misbehaves(0.35)) {
                type = prng().pick(List.of(
                        SHARE_ACKNOWLEDGE_TYPE_RELEASE,
                        SHARE_ACKNOWLEDGE_TYPE_RELEASE,
                        SHARE_ACKNOWLEDGE_TYPE_REJECT,
                        SHARE_ACKNOWLEDGE_TYPE_RENEW));
            }
            if (!misbehaves(0.02)) {
                partition
                        .addAcknowledgementsBuilder()
                        .setFirstOffset(entry.getKey())
                        .setEndOffset(entry.getKey() + 1)
                        .setType(type);
            }
            return type != SHARE_ACKNOWLEDGE_TYPE_RENEW;
        });
        return partition.build();
    }

    private void serve(SimBroker broker, Session session, ShareFetchRequest request) {
        // A real group's config follows its dead-letter topic in the metadata.
        if (broker.image().topic(SimShares.DEAD_LETTERS) == null) {
            return;
        }
        ShareRequests shares = broker.coordinators().shares();
        ShareConnection end = session.ends.computeIfAbsent(broker, none -> shares.connect());
        if (session.isDropped) {
            closeLater(broker, end);
        }
        QueueJournal.Arrival arrival = journal.onRequest(broker, request);
        List<FetchRequests.Fetch> fetch = new ArrayList<>();
        fetch.add(shares.fetch(session.context, end, request, response -> {
            journal.onResponse(broker, arrival, response);
            world().after(0, broker, World.TASK, () -> fetch.get(0).close());
            session.connection.toClient(this, () -> onResponse(session, request, response));
        }));
    }

    private void onResponse(Session session, ShareFetchRequest request, ShareFetchResponse response) {
        if (response.getError() != ERROR_CODE_UNSPECIFIED || request.getSessionEpoch() < 0 || misbehaves(0.01)) {
            drop(session);
            return;
        }
        session.epoch++;
        for (ShareFetchedPartition result : response.getPartitionsList()) {
            if (result.getError() != ERROR_CODE_UNSPECIFIED) {
                refresh();
            }
            SortedMap<Long, Boolean> acquired = new TreeMap<>();
            result.getAcquiredList().forEach(range -> LongStream.range(range.getFirstOffset(), range.getEndOffset())
                    .forEach(offset -> acquired.put(offset, false)));
            QueueJournal.forEachRecord(result, (record, count) -> acquired.put(record.offset(), true));
            if (!acquired.isEmpty()) {
                session.held
                        .computeIfAbsent(
                                new PartitionKey(Uuids.of(result.getTopicId()), result.getPartition()),
                                none -> new TreeMap<>())
                        .putAll(acquired);
            }
        }
        long pauseMicros = session.partitions.isEmpty() && session.held.isEmpty()
                ? HEARTBEAT_MICROS
                : prng().between(1_000, !session.held.isEmpty() && misbehaves(0.15) ? SLOW_JOB_MICROS : 80_000);
        world().after(pauseMicros, this, World.CLIENT, () -> send(session));
    }
}
