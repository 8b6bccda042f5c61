// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.engine.runtime.FatalListener;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node of this process, from loading its configuration until it has stopped. */
final class ForegroundNode {
    private static final Logger LOG = LoggerFactory.getLogger(ForegroundNode.class);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration ADDRESS_FILE_WAIT = Duration.ofMinutes(5);

    private final Session session;
    private volatile @Nullable Started started;

    private record Started(Node node, NodeConfig config) {}

    /** Loads a configuration; may be called again. */
    interface ConfigSource {
        NodeConfig load() throws ConfigException;
    }

    ForegroundNode(Session session) {
        this.session = session;
    }

    /** Waits for the files that hold advertised addresses. An invalid configuration is a usage error. */
    NodeConfig awaitConfig(ConfigSource source) {
        NodeConfig.ignoredVariables(System.getenv()).forEach(LOG::warn);
        long deadlineNs = System.nanoTime() + ADDRESS_FILE_WAIT.toNanos();
        for (boolean first = true; ; first = false) {
            try {
                NodeConfig config = source.load();
                config.checkExposure();
                return config;
            } catch (ConfigException invalid) {
                if (!invalid.isIncomplete() || System.nanoTime() - deadlineNs > 0) {
                    throw CommandException.usage(String.valueOf(invalid.getMessage()));
                }
                if (first) {
                    session.terminal().news("waiting: " + invalid.getMessage());
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    void start(NodeConfig config) {
        start(config, null);
    }

    /** Also catches errors such as a missing native library, after which other threads would keep the process alive. */
    synchronized void start(NodeConfig config, @Nullable FatalListener fatal) {
        config.warnings().forEach(LOG::warn);
        try {
            started = new Started(fatal == null ? Node.start(config) : Node.start(config, fatal), config);
        } catch (StartupException | RuntimeException | LinkageError failure) {
            LOG.error("Node {} failed to start", config.nodeId(), failure);
            throw CommandException.failed(
                    failure instanceof StartupException
                            ? String.valueOf(failure.getMessage())
                            : "the node failed to start: " + failure + "; the log above has the stack trace");
        }
    }

    /** Waits for a start in progress, so that the node is never left half open. */
    synchronized void stop() {
        if (started != null) {
            started.node().stop();
        }
    }

    /** Prints {@code readyLine} once {@code /ready} would succeed, and returns when the node has stopped. */
    void run(String readyLine) throws InterruptedException {
        Started running = Objects.requireNonNull(started);
        Thread announcer = new Thread(() -> announce(running, readyLine), "announce-ready");
        announcer.setDaemon(true);
        announcer.start();
        try {
            running.node().awaitStopped();
        } finally {
            announcer.interrupt();
        }
    }

    private void announce(Started running, String readyLine) {
        Node node = running.node();
        String name = "node " + running.config().nodeId();
        String voters = "; it needs a majority of the voters "
                + running.config().effective().get("controller.quorum.voters");
        String reported = "";
        for (String reason = node.notReady(); !reason.isEmpty(); reason = node.notReady()) {
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            if (!reason.equals(reported)) {
                session.terminal()
                        .news(name + " is listening but not ready: " + reason + (reported.isEmpty() ? voters : ""));
                reported = reason;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        session.terminal().line(readyLine);
        NodeConfig config = running.config();
        if (config.effective().getOrDefault("process.roles", "").contains("broker")) {
            AdvertisedAddress.warning(config.listener(), config.advertisedListener())
                    .ifPresent(session.terminal()::warn);
        }
    }
}
