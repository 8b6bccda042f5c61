// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.mirror.source.SourceException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to Kafka brokers from one thread. A broker handles one request of a connection at a time, so each
 * concurrent request gets a connection of its own; callers limit their number. Thread-safe.
 */
final class KafkaNetwork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaNetwork.class);
    private static final int POLL_MS = 100;
    private static final int CONNECT_MS = 3_000;
    private static final long IDLE_MS = 60_000;

    private final Metrics metrics = new Metrics();
    private final NetworkClient client;
    private final Thread thread;
    private final List<Call> submitted = new ArrayList<>();
    private final List<Node> connections = new ArrayList<>();
    private final Map<Node, Call> busy = new HashMap<>();
    private final Set<Node> connecting = new HashSet<>();
    private final Set<Node> reconnecting = new HashSet<>();
    /** Changes with every new connection to the address. */
    private final Map<NodeAddress, String> generations = new HashMap<>();

    private volatile boolean closed;

    /** A response. The broker has not restarted between two of the same generation. */
    record Reply(AbstractResponse body, String generation) {}

    private record Call(
            NodeAddress address,
            AbstractRequest.Builder<?> request,
            int maxBytes,
            int timeoutMs,
            CompletableFuture<Reply> result) {}

    KafkaNetwork(AdminClientConfig config) {
        LogContext context = new LogContext("[mirror] ");
        ChannelBuilder channels =
                new LimitedChannels(ClientUtils.createChannelBuilder(config, Time.SYSTEM, context), this::checkSize);
        client = new NetworkClient(
                new ManualMetadataUpdater(),
                null,
                new Selector(IDLE_MS, metrics, Time.SYSTEM, "mirror", channels, context),
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                1,
                0,
                0,
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                CONNECT_MS,
                CONNECT_MS,
                CONNECT_MS,
                Time.SYSTEM,
                true,
                new ApiVersions(),
                null,
                context,
                new SourceHosts(),
                null,
                Long.MAX_VALUE,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
        thread = new NamedThreads("mirror-kafka").newThread(this::run);
        thread.start();
    }

    /** Makes one attempt. A response above {@code maxBytes} fails it with {@link InvalidReceiveException}. */
    CompletableFuture<AbstractResponse> send(
            NodeAddress address, AbstractRequest.Builder<?> request, int maxBytes, int timeoutMs) {
        return exchange(address, request, maxBytes, timeoutMs).thenApply(Reply::body);
    }

    /** As {@link #send}, with the generation of the connection. */
    synchronized CompletableFuture<Reply> exchange(
            NodeAddress address, AbstractRequest.Builder<?> request, int maxBytes, int timeoutMs) {
        Call call = new Call(address, request, maxBytes, timeoutMs, new CompletableFuture<>());
        if (closed) {
            fail(call);
        } else {
            submitted.add(call);
            client.wakeup();
        }
        return call.result();
    }

    private synchronized List<Call> takeSubmitted() {
        List<Call> calls = List.copyOf(submitted);
        submitted.clear();
        return calls;
    }

    private void run() {
        while (!closed) {
            try {
                takeSubmitted().forEach(this::connect);
                List.copyOf(connecting).forEach(this::sendIfReady);
                client.poll(POLL_MS, Time.SYSTEM.milliseconds());
            } catch (RuntimeException failure) {
                LOG.warn("Failed to read a response from Kafka; reconnecting", failure);
                disconnect();
            }
        }
        disconnect();
        takeSubmitted().forEach(KafkaNetwork::fail);
        client.close();
        metrics.close();
    }

    private void connect(Call call) {
        Node connection = idleConnection(call.address());
        busy.put(connection, call);
        connecting.add(connection);
        if (!client.ready(connection, Time.SYSTEM.milliseconds())) {
            reconnecting.add(connection);
        }
    }

    private Node idleConnection(NodeAddress address) {
        for (Node connection : connections) {
            if (connection.host().equals(address.host())
                    && connection.port() == address.port()
                    && !busy.containsKey(connection)) {
                return connection;
            }
        }
        Node added = new Node(connections.size(), address.host(), address.port());
        connections.add(added);
        return added;
    }

    private void sendIfReady(Node connection) {
        Call call = Objects.requireNonNull(busy.get(connection));
        long nowMs = Time.SYSTEM.milliseconds();
        if (client.isReady(connection, nowMs)) {
            connecting.remove(connection);
            if (reconnecting.remove(connection)) {
                generations.remove(call.address());
            }
            String generation = generations.computeIfAbsent(
                    call.address(), address -> UUID.randomUUID().toString());
            client.send(
                    client.newClientRequest(
                            connection.idString(),
                            call.request(),
                            nowMs,
                            true,
                            call.timeoutMs(),
                            response -> onResponse(connection, call, generation, response)),
                    nowMs);
        } else if (client.connectionFailed(connection)) {
            connecting.remove(connection);
            busy.remove(connection);
            AuthenticationException rejected = client.authenticationException(connection);
            if (rejected == null) {
                fail(call);
            } else {
                call.result()
                        .completeExceptionally(new SourceException(
                                "cannot authenticate to Kafka broker " + call.address() + ": " + rejected.getMessage(),
                                rejected));
            }
        }
    }

    private void onResponse(Node connection, Call call, String generation, ClientResponse response) {
        busy.remove(connection, call);
        if (response.hasResponse()) {
            call.result().complete(new Reply(response.responseBody(), generation));
        } else if (response.versionMismatch() != null) {
            call.result()
                    .completeExceptionally(new SourceException(
                            "Kafka broker " + call.address() + " is too old; mirroring needs Kafka 3.1 or later",
                            response.versionMismatch()));
        } else {
            fail(call);
        }
    }

    private void checkSize(String connectionId, int sizeBytes) {
        Call call = busy.get(connections.get(Integer.parseInt(connectionId)));
        if (call == null || sizeBytes > call.maxBytes()) {
            var tooLarge = new InvalidReceiveException(
                    "a response of " + sizeBytes + " bytes exceeds the memory reserved for it");
            if (call != null) {
                call.result().completeExceptionally(tooLarge);
            }
            throw tooLarge;
        }
    }

    private void disconnect() {
        connections.forEach(connection -> client.close(connection.idString()));
        busy.values().forEach(KafkaNetwork::fail);
        busy.clear();
        connecting.clear();
    }

    private static void fail(Call call) {
        call.result()
                .completeExceptionally(new SourceException(
                        "Kafka broker " + call.address() + " is unreachable or did not respond", null));
    }

    @Override
    public void close() {
        synchronized (this) {
            client.wakeup();
            closed = true;
        }
        try {
            thread.join(CONNECT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
