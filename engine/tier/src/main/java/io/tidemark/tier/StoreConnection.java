// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.config.Setting;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.StartupException;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.NodeValues;
import io.tidemark.engine.runtime.tier.TierPort;
import io.tidemark.engine.runtime.tier.TierSetup;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a broker's store, gives the cluster its tier id, and attaches the store once it has the marker of that id. Its thread then
 * refreshes the mounts.
 *
 * <p>A store that rejects this broker stops it from starting only if it has never accepted it. A credential that expires later is an
 * outage, which must not keep the broker from serving its local records.
 */
final class StoreConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreConnection.class);

    /** In the data directory: the last URL that worked. */
    private static final String ACCEPTED_FILE = "tier.url";

    private static final long STARTUP_WAIT_MS = 10_000;
    private static final long RETRY_MS = 2_000;
    private static final long REFRESH_MS = 60_000;

    private final BrokerContext broker;
    private final NodeValues settings;
    private final TierPort port;
    private final TierMetrics metrics;
    private final RateLimit uploads;
    private final RateLimit reads;
    private final Thread thread = new Thread(this::run, "tidemark-tier-store");
    private final String candidateId = UUID.randomUUID().toString();

    /** After the first attempt: why the URL or the credentials are wrong, or an empty text. */
    private final CompletableFuture<String> rejection = new CompletableFuture<>();

    private final CompletableFuture<Void> hasImage = new CompletableFuture<>();
    private volatile @Nullable ObjectStore objects;
    private volatile @Nullable MarkedStore attached;
    private volatile String problem = "the broker is still connecting to its store";
    private volatile boolean closed;

    // Used only by the thread, once it has started.
    private boolean wasAccepted;
    private boolean hasCandidate;
    private @Nullable Mounts mounts;

    StoreConnection(BrokerContext broker, NodeValues settings, TierPort port) {
        this.broker = broker;
        this.settings = settings;
        this.port = port;
        this.uploads = new RateLimit(settings.number(ConfigKey.TIER.copyBytesPerS), MonotonicClock::nowMs);
        this.reads = new RateLimit(settings.number(ConfigKey.TIER.fetchBytesPerS), MonotonicClock::nowMs);
        this.metrics = new TierMetrics(
                broker.metrics().registry(),
                port,
                TierSetup.Sizes.of(broker.dataPath().memory().limits()));
    }

    void start() throws StartupException {
        Path file = settings.dataDirectory().resolve(ACCEPTED_FILE);
        boolean isNew;
        try {
            isNew = !Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), utf8(url()));
        } catch (IOException e) {
            throw new StartupException("cannot read " + file + ": " + e + "; delete the file", e);
        }
        wasAccepted = !isNew;
        port.explain(problem);
        broker.metadata().addListener((before, after, delta) -> {
            uploads.setRate(rate(after, ConfigKey.TIER.copyBytesPerS));
            reads.setRate(rate(after, ConfigKey.TIER.fetchBytesPerS));
            hasImage.complete(null);
        });
        thread.setDaemon(true);
        thread.start();
        String reason = isNew
                ? rejection
                        .completeOnTimeout("", STARTUP_WAIT_MS, TimeUnit.MILLISECONDS)
                        .join()
                : "";
        if (!reason.isEmpty()) {
            throw new StartupException("remote.log.storage.url cannot be used: " + reason);
        }
    }

    private long rate(ClusterImage image, Setting<Long> limit) {
        String stored =
                StoredLimits.stored(image.clusterConfigs(), broker.config().nodeId(), limit.name());
        return stored == null ? settings.number(limit) : Long.parseLong(stored);
    }

    /** The store, whether or not it has the marker. */
    ObjectStore objects() throws TierException {
        ObjectStore opened = objects;
        if (opened == null) {
            throw TierException.unavailable(problem, null);
        }
        return opened;
    }

    /** The store, without rate limits. */
    MarkedStore store() throws TierException {
        MarkedStore store = attached;
        if (store == null) {
            throw TierException.unavailable(problem, null);
        }
        return store;
    }

    private void run() {
        try {
            while (!closed && !tryToAttach()) {
                Thread.sleep(RETRY_MS);
            }
            // A mount must move to a newer root before the other cluster deletes the old one.
            long delayMs = settings.number(ConfigKey.TIER.deleteDelayMs);
            long periodMs = Math.min(REFRESH_MS, delayMs / 4);
            // A source needs a heartbeat to learn that it is alone again, and then rewrites its heads.
            long pauseMs = periodMs + 4 * Heartbeat.periodMs(delayMs) + RETRY_MS;
            while (!closed) {
                Thread.sleep(periodMs);
                maintain(pauseMs);
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped the connection to the store");
        }
    }

    private void maintain(long pauseMs) throws InterruptedException {
        try {
            if (!metrics.isStoreUp()) {
                store().requireMarker();
                metrics.storeResponded(true);
            }
            mounts = mounts == null ? new Mounts(broker, store()) : mounts;
            mounts.refresh(pauseMs);
        } catch (TierException | RuntimeException e) {
            LOG.warn("Failed to check the store of tiered storage: {}", e.getMessage());
        }
    }

    private boolean tryToAttach() throws InterruptedException {
        try {
            ObjectStore opened = open();
            rejection.complete("");
            identify(opened);
            MarkedStore store =
                    new MarkedStore(opened, () -> Tiers.id(broker.metadata().image()));
            store.requireMarker();
            probeVersions(store);
            attach(store);
            LOG.info("Tiered storage uses {}/{}", opened.location(), store.tierId());
            return true;
        } catch (TierException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage()).replace("tiered storage is unavailable: ", "");
            boolean stopsBroker = !wasAccepted && isRejection(e) && rejection.complete(reason);
            rejection.complete("");
            if (!stopsBroker && !closed && !reason.equals(problem)) {
                LOG.error(
                        "Cannot use remote.log.storage.url; retrying while the broker serves its local records: {}",
                        reason);
            }
            problem = reason;
            port.explain(reason);
            metrics.storeResponded(false);
            return false;
        }
    }

    private void probeVersions(MarkedStore store) {
        try {
            store.probeVersions(broker.config().nodeId());
        } catch (TierException e) {
            LOG.warn("Failed to write and delete an object in the store of tiered storage: {}", e.getMessage());
            return;
        }
        if (store.keepsVersions()) {
            LOG.info("The store of tiered storage keeps versions; retention frees space only if a rule expires them");
        }
    }

    private static boolean isRejection(Exception failure) {
        return failure instanceof IllegalArgumentException
                || (failure instanceof StoreException refused
                        && (refused.kind() == StoreException.Kind.DENIED
                                || refused.kind() == StoreException.Kind.MISCONFIGURED));
    }

    /** A new URL is tried with a listing and a write. The written marker is this broker's candidate for the tier id. */
    private ObjectStore open() {
        ObjectStore opened = objects;
        if (opened == null) {
            opened = new CountedStore(StoreLocation.open(url(), System.getenv()), metrics::requested);
            objects = opened;
        }
        opened.list(MarkedStore.MARKERS, null, 1);
        if (!wasAccepted) {
            writeCandidate(opened);
            wasAccepted = true;
            try {
                Files.write(settings.dataDirectory().resolve(ACCEPTED_FILE), utf8(url()));
            } catch (IOException e) {
                // A full disk needs the store most.
                LOG.warn("Failed to write {}; the next start treats the store as new: {}", ACCEPTED_FILE, e.toString());
            }
        }
        return opened;
    }

    private void writeCandidate(ObjectStore opened) {
        opened.createIfAbsent(MarkedStore.MARKERS + candidateId, utf8(candidateId));
        hasCandidate = true;
    }

    private void identify(ObjectStore opened) throws TierException, InterruptedException {
        if (!hasImage.isDone()) {
            // The store works, and the node has no metadata yet.
            metrics.storeResponded(true);
        }
        Commands.await(hasImage);
        if (Tiers.id(broker.metadata().image()).isEmpty()) {
            if (!hasCandidate) {
                writeCandidate(opened);
            }
            Commands.submit(
                    broker,
                    new TierCommands.Identify(
                            TierIdentity.newBuilder().setTierId(candidateId).build()));
        }
        String id = Tiers.id(broker.metadata().image());
        if (hasCandidate && !id.equals(candidateId)) {
            hasCandidate = false;
            opened.delete(MarkedStore.MARKERS + candidateId);
        }
    }

    private synchronized void attach(MarkedStore store) {
        if (!closed) {
            port.attach(
                    new MeteredStore(store, uploads, reads, metrics),
                    settings.number(ConfigKey.TIER.deleteDelayMs),
                    settings.number(ConfigKey.LOG_RETENTION_CHECK_INTERVAL_MS));
            metrics.storeResponded(true);
            attached = store;
        }
    }

    private String url() {
        return settings.get(ConfigKey.TIER.url);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        thread.interrupt();
        port.detach();
        try {
            thread.join(RETRY_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ObjectStore opened = objects;
        if (opened != null) {
            opened.close();
        }
    }
}
