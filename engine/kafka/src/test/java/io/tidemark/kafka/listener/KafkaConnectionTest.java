// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.transport.connection.ReadTurn;
import io.tidemark.engine.transport.connection.WorkTurn;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections on virtual time, with handlers that respond when the test says so. */
class KafkaConnectionTest {
    private static final int FRAME_LIMIT = 1 << 20;
    private static final MetadataRequestData METADATA = metadata(1);

    private final NodeMemory memory = NodeMemory.of(new MemoryLimits(8 << 20, 8 << 20));
    private final List<Started> started = new ArrayList<>();
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final ApiTable apis = new ApiTable(
            List.of(
                    KafkaApi.of(ApiKeys.PRODUCE, 3, 11, ApiMessage.class, this::start),
                    KafkaApi.of(ApiKeys.METADATA, 0, 12, ApiMessage.class, this::start)),
            new EngineMetrics(new SimpleMeterRegistry()));

    private int throttleMs;
    private int requestDelayMs;

    private final CallerQuotas quotas = new CallerQuotas() {
        @Override
        public int produceThrottleMs(RequestContext caller) {
            return throttleMs;
        }

        @Override
        public int chargeRequest(RequestContext caller, long nanos) {
            return requestDelayMs;
        }
    };

    private record Started(KafkaCall call, ApiMessage request, CompletableFuture<ApiMessage> response) {
        void respond() {
            response.complete(ApiKeys.forId(request.apiKey()).messageType.newResponse());
        }
    }

    private static MetadataRequestData metadata(int topics) {
        return new MetadataRequestData()
                .setTopics(Collections.nCopies(topics, new MetadataRequestData.MetadataRequestTopic().setName("t")));
    }

    private CompletableFuture<ApiMessage> start(KafkaCall call, ApiMessage request) {
        Started next = new Started(call, request, new CompletableFuture<>());
        started.add(next);
        return next.response();
    }

    private EmbeddedChannel connect() {
        return connect(FRAME_LIMIT);
    }

    private EmbeddedChannel connect(int frameLimit) {
        EmbeddedChannel channel = new EmbeddedChannel(DefaultChannelId.newInstance());
        channel.freezeTime();
        channel.pipeline().addLast(new KafkaConnection(channel, apis, memory, frameLimit, quotas, null));
        channels.add(channel);
        return channel;
    }

    @AfterEach
    void closingReturnsAllMemory() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        channels.clear();
        started.forEach(Started::respond);
        assertThat(memory.pools().stream()
                        .filter(pool -> pool.usedBytes() != 0 || pool.isExhausted())
                        .map(MemoryPool::name))
                .isEmpty();
        assertThat(started).allMatch(request -> request.call().hasEnded());
        started.clear();
    }

    private static byte[] frame(int correlationId, int version, ApiMessage body) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion((short) version)
                .setCorrelationId(correlationId);
        ByteBuffer bytes = RequestUtils.serialize(
                header, ApiKeys.forId(body.apiKey()).requestHeaderVersion((short) version), body, (short) version);
        return ByteBuffer.allocate(4 + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }

    private static byte[] produce(int correlationId, int batchBytes) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(batchBytes))))));
        return frame(correlationId, 9, request);
    }

    private static EmbeddedChannel send(EmbeddedChannel channel, byte[]... bytes) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes));
        return channel;
    }

    private static List<ByteBuffer> responses(EmbeddedChannel channel) {
        channel.runPendingTasks();
        List<ByteBuffer> all = new ArrayList<>();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            all.add(ByteBuffer.wrap(ByteBufUtil.getBytes(next)).position(8));
            next.release();
        }
        return all;
    }

    private static List<Integer> answered(EmbeddedChannel channel) {
        return responses(channel).stream().map(response -> response.getInt(4)).toList();
    }

    private void passSeconds(int seconds) {
        for (long ms = 0; ms < seconds * 1_000L; ms += KafkaConnection.CHECK_MS) {
            for (EmbeddedChannel channel : channels) {
                channel.advanceTimeBy(KafkaConnection.CHECK_MS, TimeUnit.MILLISECONDS);
                channel.runPendingTasks();
            }
        }
    }

    @Test
    void theEndOfTheTlsStreamClosesTheConnection() {
        EmbeddedChannel channel = connect();
        channel.pipeline().fireUserEventTriggered(SslCloseCompletionEvent.SUCCESS);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void producesOverlapOtherRequestsWaitAndResponsesKeepTheOrder() {
        EmbeddedChannel channel = send(connect(), produce(1, 10), produce(2, 10), frame(3, 12, METADATA));
        assertThat(started).hasSize(1);
        assertThat(channel.config().isAutoRead()).isFalse();

        started.get(0).call().overlap();
        channel.runPendingTasks();
        started.get(1).call().overlap();
        started.get(1).respond();
        assertThat(answered(channel)).isEmpty();
        assertThat(started).hasSize(2);

        started.get(0).respond();
        assertThat(answered(channel)).containsExactly(1, 2);
        started.get(2).respond();
        assertThat(answered(channel)).containsExactly(3);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void writesWithoutAResponseAreCarriedOutAfterThePeerHasClosed() {
        EmbeddedChannel channel = send(connect(), produce(1, 10), produce(2, 100_000));
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        for (int i = 0; i < 2; i++) {
            started.get(i).call().omitResponse();
            started.get(i).respond();
            assertThat(answered(channel)).isEmpty();
        }
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aWaitingRequestEndsWhenThePeerCloses() {
        send(connect(), frame(1, 12, METADATA)).pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(started.get(0).call().hasEnded()).isTrue();
    }

    @Test
    void aFailedHandlerGivesEveryEntryItsError() {
        EmbeddedChannel channel = send(connect(), frame(1, 8, METADATA));
        started.get(0).response().completeExceptionally(RejectedRequestException.invalid("ANY", "too much"));
        MetadataResponseData response = new MetadataResponseData(
                new ByteBufferAccessor(responses(channel).get(0)), (short) 8);
        assertThat(response.topics().find("t").errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
    }

    @Test
    void aNewerApiVersionsRequestGetsTheSupportedVersionsInVersion0() {
        ByteBuffer bytes = responses(send(connect(), frame(1, 99, new ApiVersionsRequestData())))
                .get(0);
        ApiVersionsResponseData response = new ApiVersionsResponseData(new ByteBufferAccessor(bytes), (short) 0);
        assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(response.apiKeys().find(ApiKeys.PRODUCE.id).minVersion()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ffffffff00000009",
                "0000000000030001",
                "0010000100000009",
                "000f000000030001",
                "0000002000000002",
                "00000020001a0000",
                "474554202f204854",
                "1603010200010001"
            })
    void aBadSizeApiOrVersionClosesAfterEightBytes(String hex) {
        assertThat(send(connect(), HexFormat.of().parseHex(hex)).isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    void aSmallFrameCannotBecomeManyObjects(int version) {
        assertThat(send(connect(), frame(1, version, metadata(3_000))).isOpen()).isFalse();
        assertThat(started).isEmpty();
    }

    @Test
    void aStalledFrameYieldsItsMemoryToAWaitingOneAndSmallRequestsPassMeanwhile() {
        byte[] large = produce(1, 900_000);
        EmbeddedChannel stalled = send(connect(), Arrays.copyOf(large, 100));
        EmbeddedChannel waiting = send(connect(), Arrays.copyOf(large, 100));
        assertThat(waiting.config().isAutoRead()).isFalse();
        assertThat(answered(send(connect(), frame(7, 3, new ApiVersionsRequestData()))))
                .containsExactly(7);

        passSeconds(3);
        assertThat(stalled.isOpen()).isFalse();
        send(waiting, Arrays.copyOfRange(large, 100, large.length));
        assertThat(started).hasSize(1);
    }

    @Test
    void aConnectionThatWaitsForItsTurnIsNotReadAndKeepsContendedMemory() {
        byte[] large = produce(1, 900_000);
        EmbeddedChannel channel = send(connect(), Arrays.copyOf(large, 100));
        send(connect(), Arrays.copyOf(large, 100));
        channel.pipeline().fireUserEventTriggered(ReadTurn.SUSPENDED);
        send(channel, Arrays.copyOfRange(large, 100, 200));
        passSeconds(10);
        assertThat(channel.config().isAutoRead()).isFalse();

        channel.pipeline().fireUserEventTriggered(ReadTurn.RESUMED);
        assertThat(channel.config().isAutoRead()).isTrue();
        send(channel, Arrays.copyOfRange(large, 200, large.length));
        assertThat(started).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResponseIsBuiltInATurnAndWaitsForItOnlyWithinABudget(boolean isBudgeted) {
        EmbeddedChannel channel = send(connect(), isBudgeted ? produce(1, 100) : frame(1, 9, METADATA));
        List<Object> turns = new ArrayList<>();
        channel.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                turns.add(event);
            }
        });
        started.get(0).call().responseExecutor().execute(started.get(0)::respond);
        assertThat(answered(channel)).isEmpty();
        assertThat(started.get(0).response()).isNotDone();
        assertThat(turns).containsOnly(isBudgeted ? WorkTurn.AWAITED : WorkTurn.IMMEDIATE);
        channel.pipeline().firstContext().fireUserEventTriggered(turns.get(0));
        assertThat(answered(channel)).containsExactly(1);
    }

    @Test
    void turnsNeitherEndAWaitForMemoryNorHideAStallForever() {
        byte[] beginning = Arrays.copyOf(produce(1, 900_000), 100);
        EmbeddedChannel stalled = send(connect(), beginning);
        EmbeddedChannel waiting = send(connect(), beginning);
        waiting.pipeline().fireUserEventTriggered(ReadTurn.SUSPENDED).fireUserEventTriggered(ReadTurn.RESUMED);
        assertThat(waiting.config().isAutoRead()).isFalse();

        stalled.pipeline().fireUserEventTriggered(ReadTurn.SUSPENDED);
        passSeconds(32);
        assertThat(stalled.isOpen()).isFalse();
    }

    @Test
    void aRequestKeepsItsBudgetUntilItsHandlerIsDoneEvenIfTheClientLeaves() {
        send(connect(), frame(1, 9, metadata(100))).finishAndReleaseAll();

        assertThat(started.get(0).call().hasEnded()).isTrue();
        assertThat(memory.open().usedBytes()).isPositive();
    }

    @Test
    void aLargeRequestWaitsForTheBudgetOfOpenRequests() {
        MemoryPool.Lease others = memory.open().lease("others");
        assertThat(others.tryHold(memory.open().capacityBytes())).isTrue();
        send(connect(), frame(1, 9, metadata(100)));
        assertThat(started).isEmpty();
        others.release();
        passSeconds(1);
        assertThat(started).hasSize(1);
    }

    @Test
    void slowAndIdlePeersAreClosedButALongPollIsNot() {
        EmbeddedChannel truncated = send(connect(), new byte[3]);
        EmbeddedChannel idle = connect();
        EmbeddedChannel polling = send(connect(), frame(1, 12, METADATA));
        EmbeddedChannel deaf = connect();
        deaf.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                // The socket takes nothing.
            }
        });
        send(deaf, frame(1, 3, new ApiVersionsRequestData()), frame(2, 12, METADATA));

        passSeconds(32);
        assertThat(Stream.of(truncated, deaf, idle).map(Channel::isOpen)).containsExactly(false, false, true);
        passSeconds(600);
        assertThat(Stream.of(idle, polling).map(Channel::isOpen)).containsExactly(false, true);
        assertThat(started).hasSize(1);
    }

    @Test
    @org.junit.jupiter.api.Tag("scaled")
    void mutatedStreamsInAnyFragmentsLeakNothingAndIntactOnesAreAnswered() {
        byte[] intact = ByteBufUtil.getBytes(Unpooled.copiedBuffer(
                frame(1, 3, new ApiVersionsRequestData()),
                produce(2, 20),
                frame(3, 12, METADATA),
                frame(4, 1, METADATA),
                produce(5, 9_000)));
        for (int seed = 0; seed < (Boolean.getBoolean("tidemark.full") ? 10_000 : 300); seed++) {
            Random random = new Random(seed);
            byte[] stream = intact.clone();
            for (int i = 0; i < seed % 4; i++) {
                stream[random.nextInt(200)] = (byte) (random.nextBoolean() ? -1 : random.nextInt());
            }
            EmbeddedChannel channel = connect();
            for (int at = 0; at < stream.length && channel.isOpen(); ) {
                int end = Math.min(stream.length, at + 1 + random.nextInt(20 + at));
                send(channel, Arrays.copyOfRange(stream, at, end));
                List.copyOf(started).forEach(Started::respond);
                at = end;
            }
            if (seed % 4 == 0) {
                assertThat(answered(channel)).as("seed %d", seed).containsExactly(1, 2, 3, 4, 5);
            }
            closingReturnsAllMemory();
        }
    }

    @Test
    void aResponseBuiltOnTheResponseExecutorIsWrittenBeforeTheNextTask() {
        EmbeddedChannel channel = send(connect(), frame(1, 12, METADATA));
        Started request = started.get(0);
        List<String> events = new ArrayList<>();
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object frame, ChannelPromise promise) throws Exception {
                events.add("write");
                super.write(ctx, frame, promise);
            }
        });
        request.call().responseExecutor().execute(request::respond);
        request.call().executor().execute(() -> events.add("next task"));
        channel.runPendingTasks();
        assertThat(events).containsExactly("write", "next task");
    }

    @Test
    void largeRequestsTakeTurnsAndHoldUpNoOrdinaryOne() {
        byte[] large = produce(1, 18 << 20);
        EmbeddedChannel first = send(connect(100 << 20), Arrays.copyOf(large, 4_000));
        EmbeddedChannel second = send(connect(100 << 20), Arrays.copyOf(large, 4_000));
        assertThat(second.config().isAutoRead()).isFalse();
        assertThat(memory.largeReceive().usedBytes()).isEqualTo(large.length - 4);

        send(connect(), produce(2, 100_000));
        assertThat(started).hasSize(1);

        send(first, Arrays.copyOfRange(large, 4_000, large.length));
        started.get(1).respond();
        assertThat(answered(first)).containsExactly(1);
        second.runPendingTasks();
        assertThat(second.config().isAutoRead()).isTrue();
    }

    @Test
    void anArrayOfRepeatedKeysIsLimitedOnAnyHeap() {
        int topics = 100_000;
        byte[] empty = frame(1, 3, new ProduceRequestData());
        // Six zero bytes are a topic with an empty name and no partitions.
        ByteBuffer frame = ByteBuffer.wrap(Arrays.copyOfRange(empty, 4, empty.length + 6 * topics))
                .putInt(empty.length - 8, topics);
        assertThatThrownBy(() -> WireCodec.parse(apis.find(ApiKeys.PRODUCE.id, (short) 3), frame, Long.MAX_VALUE))
                .hasMessageContaining("100000 elements");
    }

    @Test
    void aThrottledProduceRequestWaitsUnreadWithoutBudgetAndIsNoStall() {
        throttleMs = 100_000;
        byte[] request = produce(1, 100_000);
        EmbeddedChannel channel = send(connect(), Arrays.copyOf(request, 4_000));
        passSeconds(60);
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(memory.pools()).allMatch(pool -> pool.usedBytes() == 0);

        throttleMs = 0;
        passSeconds(2);
        throttleMs = 100_000;
        send(channel, Arrays.copyOfRange(request, 4_000, request.length));
        assertThat(started).hasSize(1);
    }

    @Test
    void closingTheSocketDoesNotEvadeTheQuota() {
        throttleMs = 100_000;
        EmbeddedChannel channel = send(connect(), produce(1, 100));
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(channel.isOpen()).isFalse();
        assertThat(started).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12})
    void aCallerOverItsRequestQuotaGetsItsResponseAndIsNotReadForTheDelay(int version) {
        requestDelayMs = 1_000;
        EmbeddedChannel channel = send(connect(), frame(1, version, METADATA));
        send(channel, frame(2, version, METADATA));
        MetadataResponseData response = new MetadataResponseData();
        started.get(0).response().complete(response);
        channel.runPendingTasks();

        assertThat(channel.outboundMessages()).isNotEmpty();
        assertThat(response.throttleTimeMs()).isEqualTo(version == 1 ? 0 : 1_000);
        assertThat(started).hasSize(1);
        passSeconds(2);
        assertThat(started).hasSize(2);
    }

    @Test
    void onlyTheVersionRequestsOfAHandshakeAreFreeOfTheRequestQuota() {
        requestDelayMs = 1_000;
        EmbeddedChannel channel = connect();
        for (int id = 1; id <= 4; id++) {
            send(channel, frame(id, 3, new ApiVersionsRequestData()));
        }

        assertThat(answered(channel)).containsExactly(1, 2, 3);
        passSeconds(2);
        assertThat(answered(channel)).containsExactly(4);
    }
}
