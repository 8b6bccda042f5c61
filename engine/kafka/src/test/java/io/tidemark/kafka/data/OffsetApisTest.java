// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Look-ups on virtual time, on a node whose budget for open requests is used up. */
class OffsetApisTest {
    private record Call(short version, ScheduledExecutorService executor) implements KafkaCall {
        @Override
        public RequestContext context() {
            return new RequestContext(Principal.ANONYMOUS, "kafka", "peer", "");
        }

        @Override
        public Executor responseExecutor() {
            return executor;
        }

        @Override
        public void onEnd(Runnable action) {}

        @Override
        public boolean hasEnded() {
            return false;
        }

        @Override
        public void overlap() {}

        @Override
        public void omitResponse() {}

        @Override
        public <T extends ConnectionState> T connectionState(Class<T> type, Supplier<T> initial) {
            return initial.get();
        }

        @Override
        public String listener() {
            return BrokerListeners.KAFKA;
        }
    }

    @ParameterizedTest
    @ValueSource(shorts = {1, 4, 5, 11})
    @SuppressWarnings("NullAway") // No look-up reaches a partition.
    void aTransientErrorHoldsTheConnectionOnlyInVersionsThatCannotExpressIt(short version) {
        NodeMemory memory = NodeMemory.of(new MemoryLimits(8 << 20, 8 << 20));
        assertThat(memory.open().lease("other").tryHold(memory.open().capacityBytes()))
                .isTrue();
        EngineMetrics metrics = new EngineMetrics(new SimpleMeterRegistry());
        OffsetApis offsets = new OffsetApis(new DataPath(
                null,
                () -> ClusterImage.EMPTY,
                Authorizer.ALLOW_ALL,
                memory,
                metrics,
                Runnable::run,
                ClientQuotas.none()));
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        var latest =
                new ListOffsetsTopic().setName("t").setPartitions(List.of(new ListOffsetsPartition().setTimestamp(-1)));

        var response = offsets.listOffsets(
                new Call(version, channel.eventLoop()), new ListOffsetsRequestData().setTopics(List.of(latest)));

        assertThat(response.isDone()).isEqualTo(version >= 5);
        for (int second = 0; second < 30; second++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        assertThat(response).isDone();
        assertThat(response.join().topics().get(0).partitions().get(0).errorCode())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        channel.finishAndReleaseAll();
    }
}
