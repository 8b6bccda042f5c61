// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.FakeCluster;
import io.tidemark.cli.Polling;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CallWatchTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Terminal terminal = new Terminal(new ByteArrayOutputStream(), err, false, true);
    private final AtomicInteger diagnoses = new AtomicInteger();

    /** A client whose one call runs the caller's code. */
    public interface Client extends AutoCloseable {
        default void call(Runnable work) {
            work.run();
        }

        @Override
        void close();
    }

    @Test
    void aBlockedCallIsExplainedOnce() {
        try (Client client = watched("no leader")) {
            client.call(() -> await(() -> diagnoses.get() >= 3));
        }
        assertThat(err.toString(UTF_8)).isEqualTo("still waiting for the cluster: no leader\n");
    }

    @Test
    void aSlowCallToAHealthyClusterPrintsNothing() {
        try (Client client = watched("")) {
            client.call(() -> await(() -> diagnoses.get() >= 2));
        }
        assertThat(err.size()).isZero();
    }

    @Test
    void theClientsExceptionReachesTheCaller() {
        RuntimeException failure = new IllegalStateException();
        try (Client client = watched("")) {
            Runnable failing = () -> {
                throw failure;
            };
            assertThatThrownBy(() -> client.call(failing)).isSameAs(failure);
        }
    }

    @Test
    void aConsumerWithoutRecordsReportsTheLostQuorum() {
        FakeCluster cluster = new FakeCluster();
        cluster.controllerId = -1;
        cluster.fenced.addAll(List.of(2, 3));
        Clients clients = new WatchedClients(new Session(terminal, cluster), 1);

        try (Consumer consumer = clients.consumer(ClientConfig.of("127.0.0.1:9091"))) {
            await(() -> consumer.poll(Duration.ZERO).isEmpty() && err.size() > 0);
        }

        assertThat(err.toString(UTF_8))
                .startsWith("still waiting for records: the metadata quorum has no leader; nodes 2")
                .contains("only 1 of 3 voters");
    }

    private Client watched(String reason) {
        Client client = () -> {};
        Supplier<String> diagnosis = () -> {
            diagnoses.incrementAndGet();
            return reason;
        };
        CallWatch watch = new CallWatch(client, terminal, diagnosis, 1);
        watch.start();
        return (Client) Proxy.newProxyInstance(Client.class.getClassLoader(), new Class<?>[] {Client.class}, watch);
    }

    private static void await(BooleanSupplier condition) {
        Polling.await().until(condition::getAsBoolean);
    }
}
