// SPDX-License-Identifier: Apache-2.0
package io.tidemark.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.util.NetUtil;
import io.tidemark.tls.NodeDialer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(90)
class PeerAddressesTest {
    /** The system resolves it without a name server, but to an address where nothing of this test listens. */
    private static final String HOST = "localhost";

    private static final InetAddress OLD = NetUtil.createInetAddressFromIpAddressString("127.0.0.2");
    private static final InetAddress NEW = NetUtil.createInetAddressFromIpAddressString("127.0.0.3");

    private final AtomicInteger lookups = new AtomicInteger();

    /** An address, or the message of a failure. */
    private volatile CompletableFuture<Object> answer = CompletableFuture.completedFuture(OLD);

    private final AtomicLong skippedNanos = new AtomicLong();

    private final PeerAddresses names = new PeerAddresses(this::respond, () -> System.nanoTime() + skippedNanos.get());
    private final PeerAddresses system = PeerAddresses.replace(names);

    @AfterEach
    void restore() {
        answer.complete(OLD);
        PeerAddresses.replace(system);
    }

    @Test
    void aSilentNameServerGetsOneLookupWhileTheLastAddressIsUsed() throws Exception {
        learn();
        answer = new CompletableFuture<>();

        for (int i = 0; i < 100; i++) {
            assertThat(names.resolve(HOST)).containsExactly(OLD);
        }
        until(() -> lookups.get() == 2);

        answer.complete(NEW);
        until(() -> names.known(HOST).equals(List.of(NEW)));
    }

    @Test
    void anAddressOutlivesAnOutageButNotItsName() throws Exception {
        learn();

        answer = CompletableFuture.completedFuture("Temporary failure in name resolution");
        lookUp();
        assertThat(names.resolve(HOST)).containsExactly(OLD);

        answer = CompletableFuture.completedFuture("Name or service not known");
        until(() -> {
            lookUp();
            return !names.isKnown(HOST);
        });
        assertThatThrownBy(() -> names.resolve(HOST))
                .isInstanceOf(UnknownHostException.class)
                .hasMessageContaining("not known");
    }

    @Test
    void aSlowNameServerDoesNotBringBackAnAddressOfLongAgo() throws Exception {
        learn();

        moveMuchLater(NEW);
        assertThat(names.resolve(HOST)).containsExactly(NEW);

        moveMuchLater(OLD);
        CompletableFuture<List<InetSocketAddress>> first = new CompletableFuture<>();
        URI peer = URI.create("//" + HOST + ":9092");
        new AddressWatch(peer, Runnable::run, first::complete, first::completeExceptionally).refresh();
        assertThat(first.join()).containsExactly(new InetSocketAddress(OLD, 9092));
    }

    @Test
    void anIpAddressNeedsNoLookup() throws Exception {
        assertThat(names.resolve("127.0.0.2")).containsExactly(OLD);
        assertThat(names.resolve("[::1]")).hasSize(1);
        assertThat(lookups).hasValue(0);
    }

    @Test
    void aNewChannelConnectsWithoutTheNameServerAndFollowsAMoveOnceItResponds() throws Exception {
        learn();
        answer = new CompletableFuture<>();
        Server before = listen(OLD, 0);
        int port = before.getPort();
        Server after = listen(NEW, port);
        ManagedChannel channel = NodeDialer.PLAINTEXT.channelTo(HOST, port).build();
        try {
            until(() -> channel.getState(true) == ConnectivityState.READY);
            assertThat(channel.authority()).isEqualTo(HOST + ":" + port);

            before.shutdownNow();
            until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
            answer.complete(NEW);

            until(() -> channel.getState(true) == ConnectivityState.READY);
        } finally {
            channel.shutdownNow();
            before.shutdownNow();
            after.shutdownNow();
        }
    }

    @Test
    void aChannelConnectsOnceItsNameExists() throws Exception {
        answer = CompletableFuture.completedFuture("Name or service not known");
        Server server = listen(OLD, 0);
        ManagedChannel channel =
                NodeDialer.PLAINTEXT.channelTo(HOST, server.getPort()).build();
        try {
            until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
            answer = CompletableFuture.completedFuture(OLD);

            until(() -> channel.getState(true) == ConnectivityState.READY);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private InetAddress[] respond(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        Object result = answer.join();
        if (result instanceof InetAddress address) {
            return new InetAddress[] {address};
        }
        throw new UnknownHostException(host + ": " + result);
    }

    /** The name has not been used for an hour, and now leads to another address, after a slow lookup. */
    private void moveMuchLater(InetAddress address) {
        skippedNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        answer = new CompletableFuture<>().completeOnTimeout(address, 250, TimeUnit.MILLISECONDS);
    }

    private void learn() {
        lookUp();
        assertThat(names.isKnown(HOST)).isTrue();
    }

    private void lookUp() {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        names.lookUp(HOST, () -> {}, () -> ended.complete(true));
        ended.join();
    }

    private static Server listen(InetAddress address, int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(address, port))
                .build()
                .start();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }
}
