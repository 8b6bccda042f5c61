// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The greedy caller's requests, as a function of the request number. */
enum Requests {
    PROBES(n -> GrpcRequests.healthCheckWithoutBody(), n -> KafkaRequests.apiVersions()),
    WRONG_PASSWORDS(GrpcRequests::wrongPassword, KafkaRequests::wrongPassword),
    GREETINGS(n -> GrpcRequests.whoAmI(""), n -> KafkaRequests.metadata("")),
    INVENTED_IDS(n -> GrpcRequests.whoAmI(n + "-".repeat(500)), n -> KafkaRequests.metadata(n + "-".repeat(500))),
    /** Kafka's protocol has no open calls. */
    IDLE_STREAMS(n -> GrpcRequests.idleStream(), null),
    LONG_POLLS(n -> GrpcRequests.longPoll(), n -> KafkaRequests.longPoll()),
    LARGE_WRITES(n -> GrpcRequests.LARGE_WRITE, n -> KafkaRequests.LARGE_WRITE),
    LARGE_READS(n -> GrpcRequests.largeRead(), n -> KafkaRequests.largeRead()),
    DENIED_LOOKUPS(GrpcRequests::deniedLookup, KafkaRequests::deniedLookup),
    COMMITS(n -> GrpcRequests.LARGE_COMMIT, n -> KafkaRequests.commit(0)),
    NEW_GROUPS(GrpcRequests::commit, KafkaRequests::commit),
    JOINS(GrpcRequests::join, KafkaRequests::join),
    NEW_PRODUCERS(GrpcRequests::newProducer, KafkaRequests::newProducer),
    NEW_TOPICS(GrpcRequests::newTopic, KafkaRequests::newTopic);

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final LongFunction<Request> grpc;

    @SuppressWarnings("ImmutableEnumChecker")
    private final @Nullable LongFunction<Request> kafka;

    Requests(LongFunction<Request> grpc, @Nullable LongFunction<Request> kafka) {
        this.grpc = grpc;
        this.kafka = kafka;
    }

    /** Null if the protocol has no such request. */
    @Nullable
    LongFunction<Request> in(Protocol protocol) {
        return protocol == Protocol.GRPC ? grpc : kafka;
    }
}
