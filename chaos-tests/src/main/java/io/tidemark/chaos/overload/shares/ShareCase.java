// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import static io.tidemark.chaos.overload.shares.Flood.Manner.HOLD;
import static io.tidemark.chaos.overload.shares.Flood.Manner.REPEAT;
import static io.tidemark.chaos.overload.shares.Flood.Manner.STRANGER;
import static io.tidemark.chaos.overload.shares.Flood.Manner.UNFINISHED;
import static io.tidemark.chaos.overload.shares.Flood.Manner.UNREAD;

import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.QuotaChange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One shared limit, and how to use it up.
 *
 * @param evidence shows in a node's metrics that the limit was reached
 * @param quota applies while the case runs
 */
record ShareCase(
        String name,
        Requests requests,
        Flood flood,
        Evidence evidence,
        @Nullable QuotaChange quota) {
    static final String PARTITIONS = "partitions";
    static final String LARGE_WRITES = "produce-memory";

    private ShareCase(String name, Requests requests, Flood flood, Evidence evidence) {
        this(name, requests, flood, evidence, null);
    }

    /**
     * The part of its throughput that the tenant must keep. Kafka's producer has only five of the tenant's records in flight, and
     * each waits while the followers copy a large batch or two.
     */
    int keptMinPercent(Protocol protocol) {
        return protocol == Protocol.KAFKA && name.equals(LARGE_WRITES) ? 20 : 40;
    }

    /** The cases that leave state behind come last. {@code scale} is the node's memory in multiples of the small profile's. */
    static List<ShareCase> all(int scale) {
        return Stream.of(ofConnections(scale), ofRequests(scale), ofState(scale))
                .flatMap(List::stream)
                .toList();
    }

    private static List<ShareCase> ofConnections(int scale) {
        return List.of(
                new ShareCase(
                        "strangers",
                        Requests.PROBES,
                        new Flood(STRANGER, 170 * scale, 30, 5_000),
                        Evidence.grows("tidemark_authentication_evictions_total")),
                new ShareCase(
                        "logins",
                        Requests.WRONG_PASSWORDS,
                        new Flood(STRANGER, 30, 4, 1_000),
                        Evidence.grows("tidemark_authentication_failures_total")),
                new ShareCase(
                        "connections",
                        Requests.GREETINGS,
                        new Flood(HOLD, 620 * scale, 1, 5_000),
                        Evidence.refused("connections")),
                new ShareCase(
                        "calls",
                        Requests.IDLE_STREAMS,
                        new Flood(HOLD, 9 * scale, 1_000, 20_000),
                        Evidence.refused("open calls")));
    }

    private static List<ShareCase> ofRequests(int scale) {
        return List.of(
                new ShareCase(
                        "parked-requests",
                        Requests.LONG_POLLS,
                        new Flood(REPEAT, 500 * scale, 1, 1_000),
                        Evidence.refused("memory for open requests")),
                new ShareCase(
                        "receive-memory",
                        Requests.LARGE_WRITES,
                        new Flood(UNFINISHED, 20 * scale, 1, 200),
                        Evidence.fills("receive")),
                new ShareCase(
                        LARGE_WRITES,
                        Requests.LARGE_WRITES,
                        new Flood(REPEAT, 20 * scale, 2, 500),
                        Evidence.fills("receive").or(Evidence.fills("produce"))),
                new ShareCase(
                        "fetch-memory",
                        Requests.LARGE_READS,
                        new Flood(UNREAD, 20 * scale, 8, 500),
                        Evidence.fills("fetch")),
                new ShareCase(
                        "audit-queue",
                        Requests.DENIED_LOOKUPS,
                        new Flood(REPEAT, 8, 4, 500),
                        Evidence.refused("audit queue")),
                new ShareCase(
                        "request-time",
                        Requests.GREETINGS,
                        new Flood(REPEAT, 50, 20, 20_000),
                        Evidence.THROTTLED,
                        requestQuota(null, 1)),
                new ShareCase(
                        "client-ids",
                        Requests.INVENTED_IDS,
                        new Flood(REPEAT, 50, 20, 5_000),
                        Evidence.THROTTLED,
                        requestQuota("", 0.001)));
    }

    private static List<ShareCase> ofState(int scale) {
        return List.of(
                new ShareCase(
                        "group-requests",
                        Requests.COMMITS,
                        new Flood(REPEAT, 50 * scale, 2, 500),
                        Evidence.refused("pending group requests")),
                new ShareCase(
                        "group-members",
                        Requests.JOINS,
                        new Flood(REPEAT, 60 * scale, 1, 300),
                        Evidence.refused("memory for groups")),
                new ShareCase(
                        "group-offsets",
                        Requests.NEW_GROUPS,
                        new Flood(REPEAT, 8, 1, 100),
                        Evidence.refused("memory for groups")),
                new ShareCase(
                        "producer-ids",
                        Requests.NEW_PRODUCERS,
                        new Flood(REPEAT, 4, 200, 20_000),
                        Evidence.refused("memory for producer ids")),
                new ShareCase(
                        PARTITIONS, Requests.NEW_TOPICS, new Flood(REPEAT, 4, 1, 100), Evidence.refused(PARTITIONS)));
    }

    private static QuotaChange requestQuota(@Nullable String clientId, double percentage) {
        return new QuotaEntity(SharedCluster.GREEDY, clientId)
                .newChange()
                .setRequestPercentage(percentage)
                .build();
    }
}
