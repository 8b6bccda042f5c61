// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.ImportRequests;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.mirror.copy.CopyLimits;
import io.tidemark.mirror.copy.CopyLoop;
import io.tidemark.mirror.copy.CopyPorts;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.SourceCredentials;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the mirror partitions that a broker leads, on one thread. Thread-safe. */
public final class Copiers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Copiers.class);
    private static final long METRICS_MS = 200;
    private static final long IDLE_MS = 1_000;
    private static final long CLOSE_MS = 5_000;
    private static final int STATUS_REQUESTS_MAX = 256;

    private final BrokerContext broker;
    private final CopyMetrics metrics;
    /** The copy never waits for the common pool. Counting it there makes the clients give way. */
    private final Account buffered;

    /** Holds at most one entry for each fetch, import and checkpoint in flight, one for images, and the status requests. */
    private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();

    private final BoundedQueries statusRequests = new BoundedQueries(inbox::add, STATUS_REQUESTS_MAX);
    private final AtomicReference<ClusterImage> newImage = new AtomicReference<>();
    private final ExecutorService closer = Executors.newCachedThreadPool(new NamedThreads("mirror-close"));
    // Each of these jobs visits every partition.
    private final Pace images = new Pace(0, 10, System::nanoTime);
    private final Pace steps = new Pace(0, 3, System::nanoTime);
    private final Pace refreshes = new Pace(METRICS_MS, 20, System::nanoTime);
    private final Thread thread;
    private volatile boolean closed;
    private CopyLoop loop;
    private List<LinkPlan> plans = List.of();

    /** Starts the thread, which has no work until {@link #onImage}. */
    public Copiers(BrokerContext broker) {
        this.broker = broker;
        this.metrics = new CopyMetrics(
                broker.metrics().registry(),
                broker.clock(),
                broker.config().metricsDetailLimit(),
                status -> status.lagRecords(broker.dataPath().image().get()));
        MemoryLimits memory = broker.dataPath().memory().limits();
        this.buffered =
                Ledger.ofJvm().account(Budget.MIRROR, Budget.MIRROR.ceiling(memory.heapBytes(), memory.directBytes()));
        this.loop = newLoop();
        this.thread = new NamedThreads("mirror-copy").newThread(this::run);
        thread.start();
    }

    private CopyLoop newLoop() {
        MemoryLimits memory = broker.dataPath().memory().limits();
        int maxMessageBytes = broker.config().maxMessageBytes();
        // Validation decompresses. It needs no order, because a partition has one import in flight.
        ImportRequests imports =
                new ImportRequests(broker.dataPath(), broker.dataPath().decoding(), maxMessageBytes);
        SourceCredentials credentials = new SourceCredentials(broker.config().mirrorCredentialsDirectory());
        CopyPorts ports = new BrokerPorts(
                imports,
                FetchRequests.ofBroker(broker.dataPath()),
                broker.metadata(),
                source -> new GuardedSource(source, credentials, closer),
                inbox::add,
                closer);
        return new CopyLoop(
                ports, CopyLimits.of(memory.heapBytes(), memory.directBytes(), maxMessageBytes), broker.clock());
    }

    /** Follows the links and leaderships of an image. Does not block. */
    public void onImage(ClusterImage image) {
        if (newImage.getAndSet(image) == null) {
            inbox.add(() -> {});
        }
    }

    /** The status of each mirror partition that this broker leads. Fails after five seconds, or if too many requests wait. */
    public CompletableFuture<List<CopyStatus>> statuses() {
        return closed
                ? CompletableFuture.completedFuture(List.of())
                : statusRequests
                        .submit(() -> {
                            applyImage();
                            return loop.statuses();
                        })
                        .orTimeout(CLOSE_MS, TimeUnit.MILLISECONDS);
    }

    private void run() {
        try {
            while (!closed) {
                try {
                    iterate();
                } catch (RuntimeException failure) {
                    // The log and the checkpoints hold all that a new loop needs.
                    LOG.error("The mirror copier failed; restarting it", failure);
                    loop.assign(List.of());
                    TimeUnit.MILLISECONDS.sleep(IDLE_MS);
                    loop = newLoop();
                    loop.assign(plans);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            loop.assign(List.of());
            buffered.reset(0);
            closer.shutdown();
        }
    }

    private void iterate() throws InterruptedException {
        Runnable task = inbox.poll(
                plans.isEmpty() && newImage.get() == null ? IDLE_MS : CopyLoop.TICK_MS, TimeUnit.MILLISECONDS);
        for (int more = inbox.size(); task != null; task = more-- > 0 ? inbox.poll() : null) {
            task.run();
        }
        if (newImage.get() != null) {
            images.runIfDue(this::applyImage);
        }
        steps.runIfDue(loop::step);
        buffered.reset(loop.bufferedBytes());
        refreshes.runIfDue(() -> metrics.refresh(loop));
    }

    private void applyImage() {
        ClusterImage image = newImage.getAndSet(null);
        if (image != null) {
            plans = LinkPlan.of(image, broker.identity().brokerId());
            loop.assign(plans);
            metrics.assign(plans);
        }
    }

    @Override
    public void close() {
        closed = true;
        inbox.add(() -> {});
        try {
            thread.join(CLOSE_MS);
            closer.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
