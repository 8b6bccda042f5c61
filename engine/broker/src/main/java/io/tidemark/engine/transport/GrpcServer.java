// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.transport.login.LoginInterceptor;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.record.BatchGrowth;
import io.tidemark.tls.NodeTls;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.wire.BoundedRequests;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The node's one gRPC server, for its own port and the named listeners. Services on the data path run on the network threads and never block; the others have a
 * small pool. Health and reflection are always there.
 */
public final class GrpcServer implements AutoCloseable {
    /** Above the largest {@code max.message.bytes}, 16 MiB, so that a batch just over it is refused without ending its stream. */
    private static final int MESSAGE_MIN_BYTES = 17 << 20;

    private static final int COMMAND_OBJECT_BYTES = 20 << 20;

    /** A health or reflection request holds only a name. */
    private static final int NAME_REQUEST_BYTES = 2 << 10;

    private static final int SLACK_BYTES = 64 << 10;

    /** Room for the longest credential in base64. */
    private static final int LOGIN_HEADERS_BYTES = 24 << 10;

    private static final int CALLS_PER_CONNECTION = 1_024;

    private final Server server;
    private final HealthStatusManager health;
    private final ExecutorService pool;

    private GrpcServer(Server server, HealthStatusManager health, ExecutorService pool) {
        this.server = server;
        this.health = health;
        this.pool = pool;
    }

    /**
     * Services of a node by where they run.
     *
     * @param direct services that never block
     * @param pooled services whose methods are unary and may take a moment
     * @param observers interceptors that run outside all others
     */
    public record Services(
            List<BindableService> direct, List<BindableService> pooled, List<ServerInterceptor> observers) {
        /** Without observers. */
        public Services(List<BindableService> direct, List<BindableService> pooled) {
            this(direct, pooled, List.of());
        }

        /** With these observers, of which the last runs first. */
        public Services observedBy(ServerInterceptor... interceptors) {
            return new Services(direct, pooled, List.of(interceptors));
        }

        /** With more services that never block. */
        public Services withDirect(List<BindableService> more) {
            List<BindableService> all = new ArrayList<>(direct);
            all.addAll(more);
            return new Services(all, pooled, observers);
        }
    }

    /** A restore sends batches that compaction has grown. A message passes through direct memory. */
    private static int messageMaxBytes(MemoryLimits limits, int maxBatchBytes) {
        int storedBytes = (int) Math.min(BatchGrowth.limit(limits.decompressedBytes()), limits.directBytes() / 4);
        return Math.max(writeMaxBytes(maxBatchBytes), storedBytes + SLACK_BYTES);
    }

    /** The largest request that anything but a restore needs. */
    private static int writeMaxBytes(int maxBatchBytes) {
        return Math.max(2 * maxBatchBytes, MESSAGE_MIN_BYTES) + SLACK_BYTES;
    }

    /** Starts to listen; throws when the address is taken. */
    public static GrpcServer start(
            InetSocketAddress address, EventLoops loops, int maxBatchBytes, Services services, Authorizer authorizer)
            throws IOException {
        return start(address, loops, maxBatchBytes, services, authorizer, StandInCheck.passes());
    }

    /** Unless {@code lends} is set, fetches copy their batches. */
    static GrpcServer start(
            InetSocketAddress address,
            EventLoops loops,
            int maxBatchBytes,
            Services services,
            Authorizer authorizer,
            boolean lends)
            throws IOException {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
        ExecutorService pool = Executors.newFixedThreadPool(2, new NamedThreads("tidemark-admin"));
        NettyServerBuilder builder = loops.serverAt(
                        address, messageMaxBytes(loops.memory().limits(), maxBatchBytes))
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION);
        if (loops.logins() != null) {
            builder.maxInboundMetadataSize(LOGIN_HEADERS_BYTES);
        }
        // The interceptor that is added last runs first.
        NodeTls tls = loops.tls();
        Set<String> pooledNames = services.pooled().stream()
                .map(service -> service.bindService().getServiceDescriptor().getName())
                .collect(Collectors.toSet());
        builder.intercept(new FaultInterceptor())
                .intercept(new PooledCalls(pooledNames, pool))
                .intercept(new CallLimits(loops.memory(), authorizer));
        if (tls != null) {
            builder.intercept(new NodeCalls(tls.mode()));
        }
        if (!authorizer.equals(Authorizer.ALLOW_ALL)) {
            builder.intercept(new AccessCalls(authorizer));
        }
        builder.intercept(new CallContext());
        Logins logins = loops.logins();
        if (logins != null) {
            LoginInterceptor.install(builder, logins, CallContext.PRINCIPAL);
        }
        if (tls != null) {
            builder.intercept(new PlaintextRefusal(tls, loops.listeners()));
        }
        if (!loops.listeners().isEmpty()) {
            builder.intercept(new ListenerCalls(loops.listeners()));
        }
        List<BindableService> all = new ArrayList<>(services.direct());
        all.addAll(services.pooled());
        all.addAll(List.of(health.getHealthService(), ProtoReflectionServiceV1.newInstance(), legacyReflection()));
        all.forEach(service ->
                builder.addService(bounded(service.bindService(), loops.memory().limits(), maxBatchBytes)));
        services.observers().forEach(builder::intercept);
        if (lends) {
            builder.intercept(new LendingCalls());
        }
        try {
            return new GrpcServer(builder.build().start(), health, pool);
        } catch (IOException taken) {
            pool.shutdown();
            throw taken;
        }
    }

    private static ServerServiceDefinition bounded(
            ServerServiceDefinition service, MemoryLimits limits, int maxBatchBytes) {
        String name = service.getServiceDescriptor().getName();
        if (RpcPermissions.isHealth(name) || RpcPermissions.isReflection(name)) {
            return BoundedRequests.of(service, NAME_REQUEST_BYTES, NAME_REQUEST_BYTES);
        }
        // A command may list every partition of a broker, and must pass whatever the heap of the controller is.
        long objectBytes = name.equals(ControllerServiceGrpc.SERVICE_NAME)
                ? Math.max(limits.messageObjectBytes(), COMMAND_OBJECT_BYTES)
                : limits.messageObjectBytes();
        // Every network thread can inflate a request at the same time, outside any budget.
        int inflatedBytes = Math.min(limits.decompressedBytes(), writeMaxBytes(maxBatchBytes));
        return BoundedRequests.of(service, objectBytes, inflatedBytes);
    }

    /** Reflection v1alpha, the only version that some clients speak. */
    @SuppressWarnings("deprecation")
    private static BindableService legacyReflection() {
        return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
    }

    /** TCP port that it listens on. */
    public int port() {
        return server.getPort();
    }

    /** Sets the status that health checks report. */
    public void setServing(boolean serving) {
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    /** Rejects new calls, waits briefly for in-flight calls, then cancels the rest. */
    @Override
    public void close() {
        health.enterTerminalState();
        server.shutdown();
        try {
            if (!server.awaitTermination(200, TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
                server.awaitTermination(2, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        pool.shutdown();
    }
}
