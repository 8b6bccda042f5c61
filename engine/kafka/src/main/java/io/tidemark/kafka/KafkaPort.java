// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.transport.connection.ClientListener;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Kafka connections of all of a broker's listeners. The protocol's classes load in the background, so that
 * they delay neither the broker's start nor a network thread. A broker with {@code kafka.listener} loads them once it is running.
 * Otherwise, or if they need a class loader of their own, the first client triggers that.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class KafkaPort extends ChannelInitializer<Channel> {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaPort.class);
    private static final long CLOSE_WAIT_MS = 2_000;

    private final BrokerContext broker;
    private final KafkaSettings settings;
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private @Nullable CompletableFuture<Function<Channel, ChannelHandler>> protocol;
    private volatile boolean closed;

    private KafkaPort(BrokerContext broker, KafkaSettings settings) {
        this.broker = broker;
        this.settings = settings;
    }

    static KafkaPort open(BrokerContext broker, KafkaSettings settings) throws StartupException {
        KafkaPort port = new KafkaPort(broker, settings);
        if (KafkaSettings.of(broker.config()) != null) {
            port.bind(settings.listener());
        }
        broker.loops()
                .serveKafkaWith(
                        (connection, start) -> {
                            String named = ClientListener.nameOf(connection);
                            connection
                                    .attr(KafkaProtocol.LISTENER)
                                    .set(named.isEmpty() ? BrokerListeners.CLIENT_PORT : named);
                            port.serve(connection, start);
                        },
                        KafkaSettings.ofClientPort(broker.config()) != null);
        return port;
    }

    private void bind(Endpoint address) throws StartupException {
        ChannelFuture bound = broker.loops()
                .clientListener()
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(this)
                .bind(
                        address.host().equals("*")
                                ? new InetSocketAddress(address.port())
                                : new InetSocketAddress(address.host(), address.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new StartupException(
                    "cannot listen on " + address + " ("
                            + Objects.requireNonNullElse(bound.cause().getMessage(), "unknown host")
                            + "); free it or set kafka.listener",
                    bound.cause());
        }
        channels.add(bound.channel());
        if (KafkaClasses.isOnClassPath()) {
            broker.metadata().addListener((before, after, delta) -> preloadIfRunning(after));
        }
        LOG.info("Broker {} listens for Kafka clients on {}", broker.identity().brokerId(), address);
    }

    private void preloadIfRunning(ClusterImage image) {
        BrokerImage self = ListenerAdvertiser.registration(image, broker.identity());
        if (self != null && !self.fenced()) {
            protocol();
        }
    }

    private synchronized CompletableFuture<Function<Channel, ChannelHandler>> protocol() {
        if (protocol == null) {
            protocol = CompletableFuture.supplyAsync(this::load, task -> new NamedThreads("tidemark-kafka-load")
                    .newThread(task)
                    .start());
        }
        return protocol;
    }

    private Function<Channel, ChannelHandler> load() {
        try {
            return KafkaClasses.create("io.tidemark.kafka.listener.KafkaListener", KafkaProtocol.class)
                    .open(broker, settings);
        } catch (RuntimeException | LinkageError failed) {
            LOG.error("Failed to start the Kafka listener; it will refuse connections", failed);
            throw failed;
        }
    }

    @Override
    protected void initChannel(Channel connection) {
        if (isServing() && broker.loops().admitClient(connection)) {
            serve(connection, handler -> connection.pipeline().addLast(handler));
        } else {
            connection.close();
        }
    }

    private void serve(Channel connection, Consumer<ChannelHandler> start) {
        channels.add(connection);
        connection.closeFuture().addListener(done -> channels.remove(connection));
        if (closed || !isServing()) {
            connection.close();
            return;
        }
        protocol()
                .whenCompleteAsync(
                        (handlers, failure) -> {
                            if (failure == null && connection.isOpen()) {
                                start.accept(handlers.apply(connection));
                            } else {
                                connection.close();
                            }
                        },
                        connection.eventLoop());
    }

    /** An image without this registration may be too old to prove that a topic does not exist. */
    private boolean isServing() {
        ClusterImage image = broker.metadata().image();
        return broker.dataPath().authorizer().isReady()
                && ListenerAdvertiser.registration(image, broker.identity()) != null;
    }

    void close() {
        closed = true;
        for (ChannelFuture closing : channels.stream().map(Channel::close).toList()) {
            if (!closing.awaitUninterruptibly(CLOSE_WAIT_MS)) {
                return;
            }
        }
    }
}
