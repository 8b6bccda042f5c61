// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.disk.FileFaults;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.LimitsInForce;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.log.chronicle.QueueWarmUp;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.memory.ThreadCounts;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.FatalListener;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.engine.transport.ClusterCheck;
import io.tidemark.engine.transport.ErrorCounter;
import io.tidemark.engine.transport.EventLoops;
import io.tidemark.engine.transport.GrpcServer;
import io.tidemark.engine.transport.NodeService;
import io.tidemark.engine.transport.http.HttpEndpoint;
import io.tidemark.engine.transport.http.HttpPage;
import io.tidemark.engine.transport.login.HttpRoutes;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.engine.transport.login.SecureHttpEndpoint;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.ratis.FormattedDirectory;
import io.tidemark.metadata.ratis.OlderNodes;
import io.tidemark.metadata.ratis.QuorumNode;
import io.tidemark.metadata.ratis.QuorumNodeConfig;
import io.tidemark.metadata.ratis.QuorumStartException;
import io.tidemark.metadata.remote.QuorumForwarder;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import io.tidemark.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running node: broker, quorum member or both, behind one gRPC listener. {@link #start} returns when it listens; it
 * serves once the quorum has a leader and the broker is registered, see {@link #notReady}.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final long SCRUB_BYTES_PER_SECOND = 8L << 20;

    private final NodeConfig config;
    private final FatalListener fatal;
    private final Closing closing = new Closing();
    private final CountDownLatch stopped = new CountDownLatch(1);

    private final EventLoops loops;

    private final NodePages pages = new NodePages();
    private final RecordedRefusals refusals =
            new RecordedRefusals(pages.metrics().registry(), Clock.system());
    private final MetadataClient metadata;
    private final Authorizer authorizer;
    private final FormattedDirectory directory;
    private final @Nullable QuorumNode quorum;
    private final @Nullable BrokerRole broker;
    private final GrpcServer server;

    /** Starts a node; a fault that shows later ends the process. */
    public static Node start(NodeConfig config) throws StartupException {
        return start(config, new ProcessEnd());
    }

    /** Starts a node; a fault that shows later goes to {@code fatal}, which must see to it that the node ends. */
    public static Node start(NodeConfig config, FatalListener fatal) throws StartupException {
        try {
            config.checkExposure();
        } catch (ConfigException open) {
            throw new StartupException(String.valueOf(open.getMessage()), open);
        }
        Node node = new Node(config, fatal);
        LOG.info(
                "Node {} of cluster {} listens on {}",
                config.nodeId(),
                node.directory.clusterId(),
                config.text(ConfigKey.LISTENERS));
        return node;
    }

    private Node(NodeConfig config, FatalListener fatal) throws StartupException {
        this.config = config;
        this.fatal = fatal;
        try {
            closing.add("pages", pages);
            NodeTls tls = loadTls();
            NodeListeners listeners = new NodeListeners(config, tls);
            watchTls(tls);
            loops = new EventLoops(ThreadCounts.ofJvm().network(), NodeMemory.of(MemoryLimits.ofJvm()), tls);
            closing.add("network", loops);
            loops.listenOn(listeners.named());
            LimitsInForce limits = limitsOf(config, loops);
            closing.add("connection limits", limits);
            directory = DataDirectory.open(config);
            closing.add("directory lock", DirectoryLock.take(directory.path()));
            refuseOlderCluster();
            NativeCodecs.prepare(System.getProperties(), directory.path());
            if (config.hasBrokerRole()) {
                NativeCodecs.load();
            }
            quorum = config.hasQuorumRole() ? startQuorum() : null;
            metadata = RemoteMetadataClient.connect(
                    directory.clusterId(),
                    config.voters().stream().map(VoterAddress::grpc).toList(),
                    loops.dialer());
            closing.add("metadata client", metadata);
            metadata.addListener((before, after, delta) -> limits.onClusterConfigs(after.clusterConfigs()));
            PeerNames names = new PeerNames(config.voters());
            closing.add("peer names", names);
            metadata.addListener((before, after, delta) -> names.onImage(after));
            authorizer = startAccess();
            startLogins(listeners);
            broker = config.hasBrokerRole() ? brokerRole() : null;
            server = startServer();
            startPages();
        } catch (StartupException | RuntimeException refused) {
            closing.closeAll();
            throw refused;
        }
        logSizes(config);
        if (broker != null) {
            broker.start();
        }
        enableHandover();
        server.setServing(true);
    }

    private static void logSizes(NodeConfig config) {
        ThreadCounts threads = ThreadCounts.ofJvm();
        int workers = threads.workers(config.shardCount());
        LOG.info(
                "Node {} sizing: processors={}, heap={} MiB, direct memory={} MiB, network threads={}{}",
                config.nodeId(),
                threads.processors(),
                threads.heapBytes() >> 20,
                MemoryLimits.ofJvm().directBytes() >> 20,
                threads.network(),
                config.hasBrokerRole()
                        ? ", num.shards=" + config.shardCount() + ", fsync threads=" + workers + ", decoding threads="
                                + workers
                        : "");
    }

    private static LimitsInForce limitsOf(NodeConfig config, EventLoops loops) throws StartupException {
        try {
            return new LimitsInForce(config.values(), loops.clients());
        } catch (IOException unresolved) {
            throw new StartupException(unresolved);
        }
    }

    static @Nullable NodeTls tlsOf(NodeConfig config) throws StartupException {
        try {
            return ConfigKey.TLS.load(config.values());
        } catch (IOException unusable) {
            throw new StartupException(unusable);
        }
    }

    private @Nullable NodeTls loadTls() throws StartupException {
        NodeTls tls = tlsOf(config);
        if (tls != null) {
            closing.add("TLS", tls);
        }
        return tls;
    }

    private void watchTls(@Nullable NodeTls tls) {
        if (tls != null) {
            TlsMetrics.watch(pages.metrics().registry(), tls);
            tls.reloadEvery(ConfigKey.TLS.reloadIntervalMs(config.values()));
        }
    }

    /** With TLS, logins need to know when the stored users are current, even if ACLs are off. */
    private Authorizer startAccess() throws StartupException {
        if (loops.tls() == null && ConfigKey.ACCESS.audit(config.values()).isEmpty()) {
            return Authorizer.ALLOW_ALL;
        }
        NodeAccess access = new NodeAccess(config, metadata, pages.metrics().registry(), refusals);
        closing.add("access control", access);
        access.catchUp();
        return access.authorizer();
    }

    private void startLogins(NodeListeners listeners) throws StartupException {
        NodeTls tls = loops.tls();
        if (tls != null) {
            Logins logins = NodeLogins.start(
                    config,
                    tls,
                    metadata,
                    authorizer,
                    pages.metrics().registry(),
                    loops.memory().limits());
            closing.add("authenticator", logins.authenticator());
            loops.authenticateWith(listeners.extend(logins));
            loops.clients().shareAmongUsers(authorizer);
        }
    }

    private void enableHandover() {
        if (quorum != null && config.number(ConfigKey.BROKER_STALL_TIMEOUT_MS) > 0) {
            quorum.enableHandover(broker == null ? () -> HealthGrade.OK : broker::storageGrade);
        }
    }

    private void refuseOlderCluster() throws StartupException {
        try {
            OlderNodes.check(directory, config.voters(), loops.dialer());
        } catch (QuorumStartException refused) {
            throw new StartupException(String.valueOf(refused.getMessage()), refused);
        }
    }

    private QuorumNode startQuorum() throws StartupException {
        QuorumNodeConfig settings = QuorumNodeConfig.of(directory, config.voters())
                .withElectionTimeout((int) config.number(ConfigKey.QUORUM_ELECTION_TIMEOUT_MIN_MS), (int)
                        config.number(ConfigKey.QUORUM_ELECTION_TIMEOUT_MAX_MS))
                .withSessionTimeout(config.sessionTimeoutMs())
                .withSnapshotEvery((int) config.number(ConfigKey.QUORUM_SNAPSHOT_INTERVAL_ENTRIES))
                .withLogComparisonWait((int) config.number(ConfigKey.ELECTION_LOG_COMPARISON_WAIT_MS))
                .withTls(loops.tls())
                .withFatalHandler(fatal::onFatal);
        Endpoint listen = config.raftListener();
        try {
            QuorumNode started = QuorumNode.start(listen == null ? settings : settings.withRaftListen(listen));
            closing.add("quorum", started);
            started.reportRack(config.text(ConfigKey.BROKER_RACK));
            started.enableBalancer(ConfigKey.BALANCER.read(config.values()));
            if (config.number(ConfigKey.FEATURE_UPGRADE_DELAY_MS) >= 0) {
                started.enableFeatureUpgrades(config.number(ConfigKey.FEATURE_UPGRADE_DELAY_MS));
            }
            if (config.get(ConfigKey.QUORUM_AUTO_REPLACE)) {
                started.enableVoterReplacement();
            }
            return started;
        } catch (QuorumStartException refused) {
            throw new StartupException(String.valueOf(refused.getMessage()), refused);
        }
    }

    private BrokerRole brokerRole() throws StartupException {
        try {
            long expiryMs = config.number(ConfigKey.PRODUCER_ID_EXPIRATION_MS);
            ChronicleLogStore logs = ChronicleLogStore.open(
                    directory.path().resolve("topics"),
                    () -> new ProducerFold(expiryMs, Clock.system().wallMs()));
            StorageWarmUp warmUp = new StorageWarmUp(() -> QueueWarmUp.run(directory.path()), fatal);
            closing.add("storage warm-up", warmUp::close);
            StrayLogs.report(directory.path());
            BrokerRole role = new BrokerRole(
                    config,
                    directory,
                    new BrokerRole.Parts(metadata, logs, warmUp, loops, pages.metrics(), Clock.system(), fatal));
            logs.startScrubbing(SCRUB_BYTES_PER_SECOND, config.number(ConfigKey.LOG_SCRUB_INTERVAL_MS), role::onDamage);
            return role;
        } catch (IOException unusable) {
            throw new StartupException(
                    "cannot use " + directory.path() + ": " + FileFaults.describe(unusable), unusable);
        }
    }

    private GrpcServer startServer() throws StartupException {
        BrokerExtensions extensions = new BrokerExtensions();
        closing.add("extensions", extensions);

        GrpcServer.Services services = broker == null
                ? new GrpcServer.Services(List.of(), List.of())
                : broker.services(extensions, authorizer);
        SecurityPosture posture = new SecurityPosture(config, loops.tls());
        posture.log();
        GrpcServer.Services all = services.withDirect(List.of(new NodeService(() -> posture.describe().toBuilder()
                        .addAllShareRefusals(refusals.recent())
                        .build())))
                .withDirect(quorum == null ? List.of(startForwarder()) : quorum.services())
                .observedBy(new ClusterCheck(directory.clusterId()), new ErrorCounter(pages.metrics()));
        loops.listeners().resolveWith(metadata::image);

        Endpoint address = config.listener();
        try {
            GrpcServer started = GrpcServer.start(
                    NodeListeners.socketAddress(address, "listeners"),
                    loops,
                    config.maxMessageBytes(),
                    all,
                    authorizer);
            closing.add("gRPC server", started);
            return started;
        } catch (IOException taken) {
            throw new StartupException(
                    "cannot listen on "
                            + (loops.listeners().isEmpty() ? address : "one of " + config.text(ConfigKey.LISTENERS))
                            + " (" + rootOf(taken) + "); free it or set listeners",
                    taken);
        }
    }

    private QuorumForwarder startForwarder() {
        QuorumForwarder forwarder = new QuorumForwarder(directory.clusterId(), config::voters, loops.dialer());
        closing.add("quorum forwarder", forwarder);
        return forwarder;
    }

    private void startPages() throws StartupException {
        Endpoint address = config.metricsListener();
        if (address == null) {
            return;
        }
        try {
            closing.add(
                    "HTTP endpoint",
                    startHttp(
                            NodeListeners.socketAddress(address, "metrics.listener"),
                            pages.routes(
                                    directory.clusterId(),
                                    new NodeMonitor(config, metadata, quorum, broker, this::notReady),
                                    loops.clients())));
        } catch (IOException taken) {
            throw new StartupException(
                    "cannot listen on " + address + " (" + rootOf(taken) + "); free it or set metrics.listener", taken);
        }
    }

    private AutoCloseable startHttp(InetSocketAddress address, Map<String, Supplier<HttpPage>> routes)
            throws IOException {
        Logins logins = loops.logins();
        if (logins == null) {
            return HttpEndpoint.start(address, routes);
        }
        return SecureHttpEndpoint.start(
                address, logins, new HttpRoutes(routes, authorizer, config.get(ConfigKey.LOGIN.anonymousMetrics)));
    }

    private static String rootOf(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            root = cause;
        }
        return String.valueOf(root.getMessage());
    }

    /** Why the node does not serve yet, in one line; empty when it does. */
    public String notReady() {
        if (quorum != null && !quorum.isRunning()) {
            return "the quorum role is not running: it is waiting for the other voters or for 'tidemark quorum add'";
        }
        if (!authorizer.isReady()) {
            return "waiting for the current users and ACLs from the metadata quorum";
        }
        if (broker != null) {
            return broker.notReady();
        }
        return metadata.image().index() < 0 ? "no metadata yet" : "";
    }

    /**
     * Stops gracefully: waits up to {@code controlled.shutdown.safe.wait.ms} for permission, moves leadership, then closes
     * everything.
     */
    public void stop() {
        try {
            if (stopped.getCount() > 0) {
                new StopPermission(config, metadata, () -> broker == null ? -1 : broker.brokerEpoch()).await(stopped);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        stop(true);
    }

    /** Stops without notifying other nodes, as in a crash; for tests. */
    public void abandon() {
        stop(false);
    }

    private synchronized void stop(boolean inGoodOrder) {
        if (stopped.getCount() == 0) {
            return;
        }
        pages.onShutdown();
        LOG.info("Node {} is shutting down", config.nodeId());
        try {
            server.setServing(false);
            if (broker != null) {
                if (inGoodOrder) {
                    broker.leave();
                }
                // Stop serving first, so that no request reaches a partition that is closing.
                closing.close("gRPC server");
                closing.close("extensions");
                broker.stop(inGoodOrder);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (IOException failed) {
            LOG.error("Graceful shutdown failed: {}", failed.getMessage());
        }
        closing.closeAll();
        LOG.info("Node {} is stopped", config.nodeId());
        stopped.countDown();
    }

    /** Waits until the node was stopped. */
    public void awaitStopped() throws InterruptedException {
        stopped.await();
    }

    /** What was started, closed in the opposite order. */
    private static final class Closing {
        private final List<Part> parts = new ArrayList<>();

        private record Part(String name, AutoCloseable part) {}

        void add(String name, AutoCloseable part) {
            parts.add(new Part(name, part));
        }

        void close(String name) {
            parts.stream().filter(part -> part.name.equals(name)).toList().forEach(this::close);
        }

        void closeAll() {
            while (!parts.isEmpty()) {
                close(parts.get(parts.size() - 1));
            }
        }

        private void close(Part part) {
            parts.remove(part);
            try {
                part.part.close();
            } catch (Exception failed) {
                LOG.warn("Failed to close the {}: {}", part.name, failed.toString());
            }
        }
    }
}
