// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Batches;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.simulation.clients.BatchValues;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimLink;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimProcess;
import io.tidemark.v1.Acks;
import io.tidemark.v1.FetchOffsetsRequest;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.TopicPartitions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Producers, and a group with one consumer for each partition. Those that follow redirects move between the sites. */
final class SwitchClients {
    private static final RequestContext FOLLOWING =
            new RequestContext(Principal.ANONYMOUS, "simulated", "client", "", "", true);

    private final Site first;
    private final Site second;
    private final Wire wire;
    private final SwitchOracle oracle;
    private final SimProcess process;
    private long lastValue;
    private boolean isWriting = true;

    SwitchClients(Site first, Site second, SwitchOracle oracle, Prng prng) {
        this.first = first;
        this.second = second;
        this.oracle = oracle;
        this.wire = new Wire(new SimLink.Conditions(), 0, prng);
        this.process = new SimProcess(first.stage().world(), SimNetwork.FIRST_CLIENT);
        first.partitions().forEach(number -> {
            Wire.repeat(process, () -> prng.between(20, 120), new Client(first, number, true)::produce);
            Wire.repeat(process, () -> prng.between(20, 200), new Client(first, number, true)::consume);
            // These write wherever they can.
            Wire.repeat(process, () -> prng.between(100, 400), new Client(first, number, false)::produce);
            Wire.repeat(process, () -> prng.between(100, 400), new Client(second, number, false)::produce);
        });
    }

    void stopWriting() {
        isWriting = false;
    }

    private final class Client {
        private final int partition;
        private final boolean followsRedirects;
        private Site site;

        Client(Site site, int partition, boolean followsRedirects) {
            this.site = site;
            this.partition = partition;
            this.followsRedirects = followsRedirects;
        }

        /** Any broker's image, which has the topic. It fails after a move to the other site. */
        private CompletableFuture<ClusterImage> lookUp() {
            return wire.call(process, site, broker -> completedFuture(broker.image()))
                    .thenApply(image -> {
                        if (followsRedirects && SiteMoves.destination(image, Site.TOPIC) != null) {
                            site = site == first ? second : first;
                            process.world().reached("switch redirects a client");
                            throw new LinkException("moved");
                        }
                        Links.require(image.topic(Site.TOPIC) != null, "no such topic");
                        return image;
                    });
        }

        private ByteString topicId(ClusterImage image) {
            return Uuids.toBytes(Objects.requireNonNull(image.topic(Site.TOPIC)).topicId());
        }

        /** It never retries, so every attempt has a value of its own. */
        CompletionStage<?> produce() {
            Links.require(isWriting, "stopped");
            return lookUp().thenCompose(image -> {
                Site asked = site;
                long value = ++lastValue;
                BatchBuilder batch = new BatchBuilder(Compression.NONE);
                batch.append(
                        value,
                        null,
                        ByteBuffer.allocate(Long.BYTES).putLong(value).array(),
                        List.of());
                ProduceRequest request = ProduceRequest.newBuilder()
                        .setTopicId(topicId(image))
                        .setPartition(partition)
                        .setAcks(Acks.ACKS_ALL)
                        .setTimeoutMs(1_000)
                        .setBatch(ByteString.copyFrom(batch.build(0, 0)))
                        .build();
                return wire.call(process, asked, Wire.leaderOf(image, Site.TOPIC, partition), leader -> {
                    CompletableFuture<ProduceResponse> answer = new CompletableFuture<>();
                    leader.requests().produce().produce(RequestContext.LOCAL, request, () -> {}, answer::complete);
                    return answer.thenAccept(response -> {
                        Wire.require(response.getError());
                        oracle.onAcknowledged(
                                asked, partition, new Seen(response.getBaseOffset(), value), followsRedirects);
                    });
                });
            });
        }

        /** Every round starts from the committed offset, as a consumer that has just been assigned the partition does. */
        CompletionStage<?> consume() {
            return lookUp().thenCompose(image -> {
                Site asked = site;
                int coordinator = Wire.leaderOf(image, OffsetsTopic.NAME, 0);
                return wire.call(process, asked, coordinator, broker -> committedOffset(asked, broker))
                        .thenCompose(offset -> wire.call(
                                process,
                                asked,
                                Wire.leaderOf(image, Site.TOPIC, partition),
                                leader -> Wire.read(leader, topicId(image), partition, offset, 2_048)))
                        .thenApply(
                                read -> process(read).setTopicId(topicId(image)).build())
                        .thenCompose(next -> wire.call(process, asked, coordinator, broker -> SimFollower.commit(
                                        broker, FOLLOWING, List.of(next))
                                .thenRun(() -> oracle.onCommitted(asked, partition, next.getOffset()))));
            });
        }

        private CompletionStage<Long> committedOffset(Site asked, SimBroker coordinator) {
            FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                    .setGroupId(Site.GROUP)
                    .addTopics(TopicPartitions.newBuilder().setTopic(Site.TOPIC).addPartitions(partition))
                    .build();
            return coordinator
                    .coordinators()
                    .groups()
                    .fetchOffsets(FOLLOWING, request)
                    .thenApply(response -> {
                        Wire.require(response.getError());
                        Wire.require(response.getOffsets(0).getError());
                        long offset = Math.max(0, response.getOffsets(0).getOffset());
                        oracle.onResumed(asked, coordinator, partition, offset);
                        return offset;
                    });
        }

        private OffsetToCommit.Builder process(FetchedPartition read) {
            List<ByteBuffer> batches = Batches.split(read.getBatches().asReadOnlyByteBuffer());
            Links.require(!batches.isEmpty(), "nothing to read");
            List<Seen> records = new ArrayList<>();
            batches.forEach(batch -> BatchValues.readInto(records, batch, 0));
            oracle.onProcessed(records);
            ByteBuffer last = batches.get(batches.size() - 1);
            return OffsetToCommit.newBuilder()
                    .setPartition(partition)
                    .setOffset(RecordBatch.endOffset(last))
                    .setLeaderEpoch(RecordBatch.leaderEpoch(last));
        }
    }
}
