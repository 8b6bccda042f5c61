// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.grpc.BindableService;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.ControllerEndpoint;
import io.tidemark.metadata.remote.ControllerService;
import io.tidemark.metadata.remote.ImageFeed;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumView;
import io.tidemark.tls.NodeTls;
import io.tidemark.v1.BalancerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A voter of the metadata quorum: its Raft server, the state machine, the controller's duties while it leads, and the
 * gRPC service, which the node's own server hosts. Thread-safe.
 */
public final class QuorumNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumNode.class);
    private static final long TRANSFER_MS = 1500;
    private static final long CLOSE_MAX_MS = 10_000;
    private static final long SPACE_LOOK_MS = 250;

    private final QuorumNodeConfig config;
    private final ImageFeed feed;
    private final QuorumDivision division;
    private final ControllerLoop controller;
    private final QuorumOriginFile founders;
    private final QuorumReserve reserve;
    private final LeaderWatch leaderWatch;
    private final PathWatch pathWatch;
    private final VoterReentry reentry;
    private final VoterDiscovery discovery;
    private final ControllerService service;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final StopBarrier barrier = new StopBarrier();
    private volatile @Nullable QuorumFounding founding;
    private volatile @Nullable QuorumOrigin origin;

    private QuorumNode(QuorumNodeConfig config, ImageFeed feed, RaftEvents events) throws IOException {
        this.config = config;
        this.feed = feed;
        this.division = new QuorumDivision();
        this.discovery = new VoterDiscovery(config, division, this::view, feed::image);
        this.controller = new ControllerLoop(config, division, feed, this::view, discovery);
        this.leaderWatch = new LeaderWatch(division, config.directory().nodeId(), this::raftEndpoints);
        this.pathWatch = new PathWatch(
                this::otherVoters, division::isSilent, PathWatch::responds, PathWatch::lookUp, division::reconnect);
        this.founders = new QuorumOriginFile(config.directory());
        this.reserve = new QuorumReserve(
                config.directory().path(),
                config.reserveBytes(),
                QuorumReserve.usableBytes(config.directory().path()),
                config.fatalHandler());
        this.reentry = new VoterReentry(
                config.directory().nodeId(), division, this::isRemoved, barrier, () -> reopen(events), events::onFatal);
        this.service = new ControllerService(controller, feed, config.voters(), config.dialer());
    }

    /**
     * Starts a voter, without waiting for a leader. On a freshly formatted disk it returns before it takes part: it
     * bootstraps in the background, once this node and all others can reach each other's services.
     *
     * @throws QuorumStartException with a one-line message that says what to do
     */
    public static QuorumNode start(QuorumNodeConfig config) throws QuorumStartException {
        Relay events = new Relay(config.fatalHandler());
        QuorumNode node = null;
        try {
            StartFaults.checkListen(config.raftListen());
            node = new QuorumNode(config, new ImageFeed(config.snapshotEveryEntries()), events);
            events.attach(node);
            node.reserve.take();
            node.controller.every(SPACE_LOOK_MS, node.reserve::check);
            node.leaderWatch.start();
            node.pathWatch.start();
            node.begin(events);
            return node;
        } catch (IOException | QuorumStartException | RuntimeException e) {
            events.onClosing();
            if (node != null) {
                node.abandon();
            }
            throw StartFaults.explain(config, e);
        }
    }

    private void begin(RaftEvents events) throws IOException, QuorumStartException {
        QuorumOrigin began = founders.read();
        QuorumBootstrap bootstrap = new QuorumBootstrap(config.directory(), began == null ? 0 : began.generation());
        if (bootstrap.startupOption() == StartupOption.RECOVER) {
            if (began == null) {
                throw new QuorumStartException(config.directory().path() + " is missing the file "
                        + QuorumOriginFile.FILE + ": restore the disk, or reformat the node and add it as a new voter");
            }
            long newest = discovery.surveyConfigured().newestGeneration();
            run(newest > began.generation() ? retire(newest) : began, events);
        } else if (config.voters().size() == 1) {
            found(new QuorumOrigin(0, List.of(self())), events);
        } else {
            findTheOthers(events);
        }
        discovery.start(generation -> onSuperseded(generation, events));
    }

    /**
     * Permanently leaves this node's quorum for a recovered one, in which it has no vote. The old log stays on disk.
     */
    private QuorumOrigin retire(long generation) throws IOException {
        LOG.warn("The quorum was recovered without node {}; it abandons its metadata log", self().nodeId());
        QuorumOrigin joined = new QuorumOrigin(generation, List.of());
        new QuorumBootstrap(config.directory(), generation).create(0, null);
        founders.write(joined);
        return joined;
    }

    /** The node has served metadata of the old quorum, so it must restart. */
    private void onSuperseded(long generation, RaftEvents events) {
        try {
            barrier.run(() -> retire(generation));
            events.onFatal(
                    "the quorum was recovered without this node; restart it, then run `tidemark quorum add "
                            + config.self().grpc() + "`",
                    null);
        } catch (IOException | QuorumStartException e) {
            events.onFatal("the quorum was recovered without this node, and recording that failed", e);
        }
    }

    /** Bootstraps in the background, since that needs this node's services to be running. */
    private void findTheOthers(RaftEvents events) {
        QuorumFounding search =
                new QuorumFounding(self(), config.directory().clusterId(), config.voters(), config.dialer());
        founding = search;
        Thread thread = new Thread(
                () -> {
                    try (search) {
                        QuorumOrigin decided = search.await();
                        if (decided != null) {
                            barrier.run(() -> found(decided, events));
                        }
                    } catch (IOException | QuorumStartException | RuntimeException e) {
                        events.onFatal(
                                String.valueOf(StartFaults.explain(config, e).getMessage()), e);
                    }
                },
                "quorum-founding-" + config.directory().nodeId());
        thread.setDaemon(true);
        thread.start();
    }

    private void found(QuorumOrigin decided, RaftEvents events) throws IOException, QuorumStartException {
        founders.write(decided);
        run(decided, events);
    }

    private void run(QuorumOrigin from, RaftEvents events) throws IOException, QuorumStartException {
        QuorumBootstrap bootstrap = new QuorumBootstrap(config.directory(), from.generation());
        StartupOption option = bootstrap.startupOption();
        QuorumIdentity identity = bootstrap.identity();
        List<QuorumMember> members = from.members();
        boolean isFirstCandidate = option == StartupOption.FORMAT && FirstCandidate.is(config.self(), members);
        NodeTls tls = config.tls();
        Path group = identity.groupDirectory(bootstrap.quorumDirectory());
        division.room().locate(group.resolve("current"));
        DurableReplies replies = new DurableReplies(group);
        RecipientCheck check =
                new RecipientCheck(QuorumIdentity.peerId(self()), division.room(), discovery::isOutdated);
        RaftNames.install();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(QuorumIdentity.peerId(self()))
                .setGroup(identity.group(members))
                .setStateMachine(new MetadataStateMachine(feed, bootstrap, replies, events))
                .setOption(option)
                .setParameters(tls == null ? check.forNode(replies) : RaftTransport.forNode(check, replies, tls))
                .setProperties(RaftSettings.of(config, bootstrap.quorumDirectory(), isFirstCandidate))
                .build();
        origin = from;
        division.attach(server, identity.groupId());
        if (isFirstCandidate) {
            FirstCandidate.awaitOthers(config.self(), members);
        }
        server.start();
        if (closing.get()) {
            server.close();
            return;
        }
        LOG.info(
                "quorum node {} of cluster {} started",
                config.directory().nodeId(),
                config.directory().clusterId());
        if (!voters().contains(self())) {
            LOG.info(
                    "This node is not a voter; add it with `tidemark quorum add {}`",
                    config.self().grpc());
        }
    }

    /** Reopens the division that was closed because this voter was removed. */
    private void reopen(RaftEvents events) throws IOException, QuorumStartException {
        try {
            StartFaults.checkListen(config.raftListen());
            run(Objects.requireNonNull(origin), events);
        } catch (IOException e) {
            throw StartFaults.explain(config, e);
        }
    }

    private QuorumMember self() {
        return config.member();
    }

    /** Whether the last voters that this node knows of do not include it. */
    private boolean isRemoved() {
        List<QuorumMember> known = division.voters();
        return !known.isEmpty() && known.stream().noneMatch(self()::isSameVoter);
    }

    private void closeParts() {
        QuorumFounding search = founding;
        if (search != null) {
            search.close();
        }
        discovery.close();
        leaderWatch.close();
        pathWatch.close();
        barrier.close();
        controller.close();
        service.close();
    }

    /** The services that the node's gRPC server must host. They never block. */
    public List<BindableService> services() {
        return List.of(service);
    }

    /** The controller endpoint behind the gRPC services. */
    ControllerEndpoint endpoint() {
        return controller;
    }

    /** Its image and the changes that led to it. */
    ImageFeed feed() {
        return feed;
    }

    /** Its part of the Raft group. */
    QuorumDivision division() {
        return division;
    }

    /** Whether this node takes part in the quorum; false once its division is closed, even if the process still runs. */
    public boolean isRunning() {
        return !closing.get() && division.isRunning();
    }

    /**
     * Lets this voter hand over the leadership of the quorum when brokers cannot reach it or its storage stalls.
     *
     * @param storage the current grade of the node's storage; must not block
     */
    public void enableHandover(Supplier<HealthGrade> storage) {
        controller.enableHandover(storage);
    }

    /** Reports this voter's {@code broker.rack} to the controller. Call it before the {@link #services} are hosted. */
    public void reportRack(String rack) {
        discovery.setOwnRack(rack);
    }

    /** While this node is the active controller, it adds voters that return with a new disk, one at a time. Call once. */
    public void enableVoterReplacement() {
        controller.enableVoterReplacement();
    }

    /** While this node is the active controller, it raises the feature level once all nodes have supported it for this long. Call once. */
    public void enableFeatureUpgrades(long delayMs) {
        controller.enableFeatureUpgrades(delayMs);
    }

    /** While this node is the active controller, it runs the balancer with these defaults. */
    public void enableBalancer(BalancerSettings defaults) {
        controller.configureBalancer(defaults);
    }

    /** Whether this node is the active controller. */
    public boolean isController() {
        return controller.isActive();
    }

    /** How far the other voters trail; empty unless this node is the active controller. Appends nothing to the log. */
    public List<VoterLag> voterLags() {
        return isController() ? VoterLag.of(division) : List.of();
    }

    /** The image as this node has applied it. */
    public ClusterImage image() {
        return feed.image();
    }

    /** The quorum as this node sees it. */
    public QuorumView view() {
        QuorumOrigin began = origin;
        return new QuorumView(
                config.directory().clusterId(),
                self(),
                began != null,
                controllerId(),
                division.term(),
                division.appliedIndex(),
                voters(),
                began == null ? 0 : began.generation());
    }

    /** The voters in the log, or the initial ones until there is a log, at their current addresses. */
    private List<QuorumMember> voters() {
        List<QuorumMember> known = division.voters();
        QuorumOrigin began = origin;
        List<QuorumMember> stored = known.isEmpty() && began != null ? began.members() : known;
        return stored.stream().map(discovery::locate).toList();
    }

    /** The active controller's id; -1 if no leader is known, or if this node leads but its controller is not active. */
    private int controllerId() {
        int leader = QuorumIdentity.nodeId(division.leader());
        return leader == config.directory().nodeId() && !controller.isActive() ? -1 : leader;
    }

    /**
     * Stops gracefully, transferring the leadership first. If stopping takes over ten seconds, the fatal handler is
     * called and the wait is interrupted.
     */
    @Override
    public void close() {
        stop(true);
    }

    /** Stops without transferring the leadership, as a killed process would. */
    void abandon() {
        stop(false);
    }

    private void stop(boolean inGoodOrder) {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        // An interrupt would skip the waits for the files to be released.
        boolean wasInterrupted = Thread.interrupted();
        CloseWatchdog watchdog = new CloseWatchdog(
                CLOSE_MAX_MS, hang -> config.fatalHandler().onFatal("timed out closing the quorum node", hang));
        try {
            if (inGoodOrder) {
                division.transferLeadership(TRANSFER_MS);
            }
            closeParts();
            division.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("quorum node {} did not close cleanly", config.directory().nodeId(), e);
        } finally {
            watchdog.onClosed();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        LOG.info("quorum node {} stopped", config.directory().nodeId());
    }

    private SortedMap<Integer, Endpoint> raftEndpoints() {
        SortedMap<Integer, Endpoint> endpoints = new TreeMap<>();
        voters().forEach(voter -> endpoints.put(voter.nodeId(), voter.address().raft()));
        return endpoints;
    }

    private SortedMap<Integer, Endpoint> otherVoters() {
        SortedMap<Integer, Endpoint> endpoints = raftEndpoints();
        endpoints.remove(config.directory().nodeId());
        return endpoints;
    }

    /** Forwards the state machine's events to the node, which is created after this relay. */
    private static final class Relay implements RaftEvents {
        private final FatalHandler fatalHandler;
        private volatile @Nullable QuorumNode node;
        private volatile boolean closing;

        Relay(FatalHandler fatalHandler) {
            this.fatalHandler = fatalHandler;
        }

        void attach(QuorumNode started) {
            node = started;
        }

        void onClosing() {
            closing = true;
        }

        @Override
        public void onLeaderChanged(int nodeId) {
            QuorumNode told = node;
            if (told != null) {
                told.leaderWatch.onLeaderChanged();
                told.feed.wake();
            }
        }

        @Override
        public void onLeaderReady() {
            QuorumNode told = node;
            if (told != null) {
                told.controller.onLeaderReady();
                told.feed.wake();
            }
        }

        @Override
        public void onNotLeader() {
            QuorumNode told = node;
            if (told != null) {
                told.controller.onNotLeader();
                told.feed.wake();
            }
        }

        @Override
        public void onSnapshot(long index) {
            QuorumNode told = node;
            if (told != null) {
                told.division.dropPastConfigurations(index);
            }
        }

        @Override
        public void onLogging(long callId) {
            QuorumNode told = node;
            if (told != null) {
                told.controller.onLogging(callId);
            }
        }

        @Override
        public void onClosed() {
            QuorumNode told = node;
            if (closing) {
                return;
            }
            if (told == null) {
                onFatal("the metadata state machine closed unexpectedly", null);
                return;
            }
            told.division.watchClose();
            if (!told.closing.get()) {
                told.reentry.onClosed();
            }
        }

        @Override
        public void onToldToLeave() {
            QuorumNode told = node;
            if (told != null) {
                told.reentry.onToldToLeave();
            }
        }

        @Override
        public void onFatal(String reason, @Nullable Throwable cause) {
            fatalHandler.onFatal(reason, cause);
        }
    }
}
