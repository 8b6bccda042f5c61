// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.LogFiles;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.request.TestResponses;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Sends batches of a real log through real sockets, to a peer that reads only when the test does. */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
// The event loop groups of Netty 4.1 are deprecated in 4.2.
@SuppressWarnings("deprecation")
class FileRegionsTest {
    private static final int LARGE_BYTES = 70_000;
    private static final int BATCHES = 12;
    private static final int SEGMENTS = 3;
    private static final int PERMITS = 10;

    @Nested
    class WithEpoll extends Cases {
        WithEpoll(@TempDir Path directory) throws Exception {
            super(directory, true);
        }
    }

    @Nested
    class WithNio extends Cases {
        WithNio(@TempDir Path directory) throws Exception {
            super(directory, false);
        }
    }

    abstract static class Cases {
        private final Path directory;
        private final LogFiles files;
        private final EventLoopGroup loop;
        private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
        private final Semaphore descriptors = new Semaphore(PERMITS);
        private final Socket peer = new Socket();
        private final Channel connection;
        private final ByteArrayOutputStream expected = new ByteArrayOutputStream();
        private final List<CompletableFuture<?>> responseEnds = new ArrayList<>();

        /** Four batches fill a segment. The socket's buffers take less than one. */
        Cases(Path directory, boolean epoll) throws Exception {
            assumeTrue(!epoll || Epoll.isAvailable());
            this.directory = directory;
            files = new LogFiles(directory, new LogConfig(9 * LARGE_BYTES / 2, Long.MAX_VALUE, 1 << 20));
            append(BATCHES, 0, LARGE_BYTES);

            CompletableFuture<Channel> accepted = new CompletableFuture<>();
            loop = epoll ? new EpollEventLoopGroup(1) : new NioEventLoopGroup(1);
            Channel listener = new ServerBootstrap()
                    .group(loop)
                    .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                    .childOption(ChannelOption.ALLOCATOR, allocator)
                    .childOption(ChannelOption.SO_SNDBUF, 8 << 10)
                    .childHandler(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext ctx) {
                            FileRegions.install(ctx.channel(), descriptors);
                            accepted.complete(ctx.channel());
                        }

                        @Override
                        public void exceptionCaught(ChannelHandlerContext ctx, Throwable reset) {}
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            peer.setReceiveBufferSize(8 << 10);
            peer.setSoTimeout(30_000);
            peer.connect(listener.localAddress());
            connection = accepted.get();
        }

        @AfterEach
        void leavesNothingBehind() throws Exception {
            peer.close();
            loop.shutdownGracefully(0, 30, TimeUnit.SECONDS).sync();
            files.close();

            assertThat(responseEnds).allMatch(CompletableFuture::isDone);
            assertThat(descriptors.availablePermits()).isEqualTo(PERMITS);
            assertThat(readOnlySegments()).isZero();
            assertThat(allocator.metric().usedDirectMemory()).isZero();
        }

        /** Counts segments only, because the log's background work opens directories. Its own segments are writable. */
        private int readOnlySegments() throws IOException {
            int count = 0;
            try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
                for (Path link : links.toList()) {
                    try {
                        boolean isReadOnly = !Files.getPosixFilePermissions(link, NOFOLLOW_LINKS)
                                .contains(OWNER_WRITE);
                        Path file = Files.readSymbolicLink(link);
                        boolean isSegment =
                                file.startsWith(directory) && file.toString().contains(".cq4");
                        count += isReadOnly && isSegment ? 1 : 0;
                    } catch (NoSuchFileException closed) {
                        // Another thread has closed it.
                    }
                }
            }
            return count;
        }

        private void append(int batches, int epoch, int valueBytes) throws IOException {
            for (int i = 0; i < batches; i++) {
                long end = files.log().logEndOffset();
                files.log().append(TestBatches.batch(end, 1, epoch, 1000, valueBytes), end);
            }
        }

        /** Returns the pieces of a frame, with fields before and behind the batches. */
        private List<ByteBuffer> frameOf(LentResponse<?> response) throws IOException {
            List<ByteBuffer> pieces = new ArrayList<>(response.batches(0));
            pieces.add(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            pieces.add(ByteBuffer.wrap(new byte[] {4, 5}));
            for (ByteBuffer piece : pieces) {
                Channels.newChannel(expected).write(piece.duplicate());
            }
            return pieces;
        }

        private LentResponse<?> read(long from, long to) throws IOException {
            try (LogSlice slice = files.log().readVerified(from, 10 << 20, to)) {
                assertThat(slice.endOffset()).isEqualTo(to);
                LentResponse<?> response = TestResponses.lending(Objects.requireNonNull(slice.pin()));
                CompletableFuture<?> end = new CompletableFuture<>();
                response.onEnd(() -> end.complete(null));
                responseEnds.add(end);
                return response;
            }
        }

        private ChannelFuture send(LentResponse<?> response, List<ByteBuffer> frame) throws Exception {
            try {
                ChannelPromise sent = connection.newPromise();
                loop.submit(() -> {
                            Future<?> unused =
                                    connection.writeAndFlush(LentBuffer.of(connection, frame, response), sent);
                        })
                        .sync();
                return sent;
            } finally {
                response.release();
            }
        }

        private ChannelFuture send(long from, long to) throws Exception {
            LentResponse<?> response = read(from, to);
            return send(response, frameOf(response));
        }

        private void assertReceivesAll(ChannelFuture sent) throws Exception {
            assertThat(Arrays.mismatch(peer.getInputStream().readNBytes(expected.size()), expected.toByteArray()))
                    .isEqualTo(-1);
            sent.sync();
        }

        private void replaceAndDeleteLog() throws IOException {
            files.log().truncateTo(1, 1);
            append(BATCHES, 1, LARGE_BYTES + 1);
            files.reopenClean();
            files.log().trimTo(files.log().logEndOffset());
            files.log().close();
            files.store().delete(LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition());
            assertThat(files.files().segment(0)).doesNotExist();
        }

        @Test
        void largeAndSmallBatchesArriveInOrderThroughOneDescriptorForEachFile() throws Exception {
            for (int i = 0; i < 2; i++) {
                append(1, 0, LARGE_BYTES);
                append(2, 0, 100);
            }
            ChannelFuture sent = send(0, BATCHES + 6);

            assertThat(readOnlySegments()).isEqualTo(SEGMENTS + 1);
            assertReceivesAll(sent);
            assertThat(readOnlySegments()).isZero();
        }

        @Test
        void aSingleBatchOrManySmallOnesOpenNoFile() throws Exception {
            append(20, 0, 10_000);
            ChannelFuture single = send(0, 1);
            ChannelFuture small = send(BATCHES, BATCHES + 20);

            assertThat(readOnlySegments()).isZero();
            assertReceivesAll(small);
            assertThat(single.isSuccess()).isTrue();
        }

        @Test
        void filesBeyondTheLimitAreSentFromTheirMappings() throws Exception {
            ChannelFuture sent = send(0, BATCHES);
            for (int i = 0; i < 4; i++) {
                sent = send(0, BATCHES);
            }

            assertThat(readOnlySegments()).isEqualTo(PERMITS);
            assertReceivesAll(sent);
        }

        @Test
        void aStalledPeerGetsItsBytesAfterTheLogIsTruncatedAndDeleted() throws Exception {
            ChannelFuture sent = send(0, BATCHES);
            replaceAndDeleteLog();

            assertThat(responseEnds).noneMatch(CompletableFuture::isDone);
            assertReceivesAll(sent);
        }

        /** Only the kernel still refers to the pages. */
        @Test
        void bytesInTheSocketOutlastTheirResponseAndTheirLog() throws Exception {
            connection.config().setOption(ChannelOption.SO_SNDBUF, 1 << 20);
            ChannelFuture sent = send(BATCHES - 2, BATCHES).sync();
            responseEnds.get(0).get();
            replaceAndDeleteLog();

            assertReceivesAll(sent);
        }

        @Test
        void aFileThatReplacesTheVerifiedOneIsNotSent() throws Exception {
            LentResponse<?> response = read(0, BATCHES);
            for (int i = 0; i < SEGMENTS; i++) {
                Path other = Files.write(directory.resolve("other"), new byte[1 << 20]);
                Files.move(other, files.files().segment(i), REPLACE_EXISTING);
            }

            assertReceivesAll(send(response, frameOf(response)));
        }

        /** The log still has the last segment open, so it maps the old file. */
        @Test
        void aFileThatWasReplacedBeforeItsFirstReadIsNotSent() throws Exception {
            Path other = Files.write(directory.resolve("other"), new byte[1 << 20]);
            Files.move(other, files.files().segment(SEGMENTS - 1), REPLACE_EXISTING);

            assertReceivesAll(send(BATCHES - 2, BATCHES));
        }

        @Test
        void aFileThatShrinksEndsTheConnectionWithinTheResponse() throws Exception {
            ChannelFuture sent = send(0, BATCHES);
            files.cut(files.files().segment(1), files.records(1).get(2) + 1_001);
            byte[] received = peer.getInputStream().readAllBytes();

            assertThat(sent.await().cause()).isInstanceOf(IOException.class);
            assertThat(received.length).isLessThan(expected.size());
            assertThat(Arrays.mismatch(received, expected.toByteArray())).isEqualTo(received.length);
            assertThat(loop.submit(() -> true).get()).isTrue();
            files.abandon();
        }

        @Test
        void aPeerThatLeavesEndsTheResponse() throws Exception {
            ChannelFuture sent = send(0, BATCHES);
            peer.close();

            assertThat(sent.await().isSuccess()).isFalse();
            responseEnds.get(0).get();
        }

        @Test
        void aWriteToAClosedConnectionEndsTheResponse() throws Exception {
            connection.close().sync();

            assertThat(send(0, BATCHES).await().isSuccess()).isFalse();
            responseEnds.get(0).get();
        }

        /** The Kafka listener detects a stalled peer by this figure. */
        @Test
        void unsentBytesCountAsPending() throws Exception {
            ChannelFuture sent = send(0, BATCHES);
            ChannelOutboundBuffer outbound = connection.unsafe().outboundBuffer();

            assertThat(outbound.totalPendingWriteBytes()).isGreaterThan((BATCHES - 1L) * LARGE_BYTES);
            assertReceivesAll(sent);
        }
    }
}
