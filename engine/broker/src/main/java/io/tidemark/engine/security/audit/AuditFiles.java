// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.Counter;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.security.audit.PendingEvents.Batch;
import io.tidemark.engine.security.audit.PendingEvents.Caller;
import io.tidemark.engine.security.audit.PendingEvents.Denial;
import io.tidemark.engine.security.audit.PendingEvents.Grant;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log on its own thread. Changes, producer ids and denials have separate files and limits, so a caller
 * without admin rights cannot push a change out of the log. A slow or full disk drops events and never delays a request.
 */
public final class AuditFiles implements AuditLog, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFiles.class);
    private static final long CHANGES_INTERVAL_MS = 100;
    private static final long DENIALS_INTERVAL_MS = 1_000;
    private static final long CLOSE_WAIT_MS = 2_000;
    /** Free space below which events are dropped, so that they cannot stop a node that shares the volume. */
    private static final long CHANGES_LEAVE_BYTES = 2L << 20;

    private static final long DENIALS_LEAVE_BYTES = 24L << 20;

    private static final String LIMIT = "audit queue";

    private final int nodeId;
    private final Clock clock;
    private final Counter denialCount;
    private final Counter dropCount;
    private final ShareRefusals refusals;
    private final Sink changes;
    private final Sink denials;
    private final Sink producers;
    private final PendingEvents pending = new PendingEvents();
    private final ScheduledExecutorService writer =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-audit"));

    /**
     * The location and size of the log.
     *
     * @param fileBytes the size at which a file is rotated
     * @param fileCount files to keep of each kind, including the current one
     */
    public record Settings(Path directory, long fileBytes, int fileCount) {}

    /** Creates the files, so that an unusable directory fails the node's start. Records the users whose events are dropped at their share. */
    public AuditFiles(
            Settings settings, int nodeId, Clock clock, Counter denialCount, Counter dropCount, ShareRefusals refusals)
            throws IOException {
        this.refusals = refusals;
        this.nodeId = nodeId;
        this.clock = clock;
        this.denialCount = denialCount;
        this.dropCount = dropCount;
        this.changes = new Sink(settings, "changes.jsonl", CHANGES_LEAVE_BYTES);
        this.denials = new Sink(settings, "denials.jsonl", DENIALS_LEAVE_BYTES);
        this.producers = new Sink(settings, "producers.jsonl", DENIALS_LEAVE_BYTES);
    }

    /** Starts the periodic writes. */
    public void start() {
        every(CHANGES_INTERVAL_MS, this::writeChanges);
        every(DENIALS_INTERVAL_MS, this::writeDenials);
        every(DENIALS_INTERVAL_MS, this::writeGrants);
    }

    private void every(long intervalMs, Runnable task) {
        Future<?> unused = writer.scheduleWithFixedDelay(task, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void changed(RequestContext context, String operation, Message request, ErrorCode outcome) {
        changedTopics(context, operation, request, outcome, List.of());
    }

    @Override
    public void changedTopics(
            RequestContext context, String operation, Message request, ErrorCode outcome, List<String> topics) {
        JsonObject json = event("change", new Caller(context));
        json.addProperty("client_id", RequestJson.bounded(context.clientId()));
        json.addProperty("operation", operation);
        json.addProperty(
                "outcome",
                outcome == ErrorCode.ERROR_CODE_UNSPECIFIED
                        ? "OK"
                        : outcome.name().replace("ERROR_CODE_", ""));
        if (!topics.isEmpty()) {
            JsonArray names = new JsonArray();
            topics.forEach(names::add);
            json.add("topics", names);
        }
        json.add("request", RequestJson.of(request));
        String line = json.toString();
        boolean added;
        synchronized (pending) {
            added = pending.addChange(context.principal().toString(), line);
        }
        if (!added) {
            refusals.add(LIMIT, context.principal().name());
        }
    }

    @Override
    public void producerIdGranted(RequestContext context, long producerId, String transactionalId) {
        Grant grant = new Grant(
                new Caller(context),
                RequestJson.bounded(context.clientId()),
                producerId,
                RequestJson.bounded(transactionalId));
        boolean added;
        synchronized (pending) {
            added = pending.addGrant(grant);
        }
        if (!added) {
            refusals.add(LIMIT, context.principal().name());
        }
    }

    @Override
    public void denied(RequestContext context, Permission permission, String resource, boolean enforced) {
        denialCount.increment();
        if (!add(new Denial(new Caller(context), permission, RequestJson.bounded(resource), enforced))) {
            refusals.add(LIMIT, context.principal().name());
        }
    }

    @Override
    public void loginFailed(RequestContext context, String reason) {
        add(new Denial(new Caller(context), null, RequestJson.bounded(reason), true));
    }

    private boolean add(Denial denial) {
        synchronized (pending) {
            return pending.addDenial(denial);
        }
    }

    void writeChanges() {
        Batch<String> batch;
        synchronized (pending) {
            batch = pending.takeChanges();
        }
        changes.write(batch.events(), batch.dropped());
    }

    void writeDenials() {
        Batch<Map.Entry<Denial, Long>> batch;
        synchronized (pending) {
            batch = pending.takeDenials();
        }
        denials.write(
                batch.events().stream()
                        .map(entry -> line(entry.getKey(), entry.getValue()))
                        .toList(),
                batch.dropped());
    }

    void writeGrants() {
        Batch<Grant> batch;
        synchronized (pending) {
            batch = pending.takeGrants();
        }
        producers.write(batch.events().stream().map(this::line).toList(), batch.dropped());
    }

    private String line(Grant grant) {
        JsonObject json = event("producer_id", grant.caller());
        json.addProperty("client_id", grant.clientId());
        json.addProperty("producer_id", grant.producerId());
        if (!grant.transactionalId().isEmpty()) {
            json.addProperty("transactional_id", grant.transactionalId());
        }
        return json.toString();
    }

    private String line(Denial denial, long count) {
        Permission permission = denial.permission();
        JsonObject json = event(permission == null ? "login_failed" : "denied", denial.caller());
        if (permission == null) {
            json.addProperty("reason", denial.detail());
        } else {
            json.addProperty("permission", permission.name());
            json.addProperty("resource", denial.detail());
            json.addProperty("enforced", denial.enforced());
        }
        json.addProperty("count", count);
        return json.toString();
    }

    private JsonObject event(String type, @Nullable Caller caller) {
        JsonObject json = new JsonObject();
        json.addProperty("time", Instant.ofEpochMilli(clock.wallMs()).toString());
        json.addProperty("node", nodeId);
        json.addProperty("event", type);
        if (caller != null) {
            json.addProperty("principal", caller.principal());
            json.addProperty("host", caller.host());
            json.addProperty("listener", caller.listener());
        }
        return json;
    }

    /** Writes the remaining events. */
    @Override
    public void close() {
        writer.execute(this::writeChanges);
        writer.execute(this::writeDenials);
        writer.execute(this::writeGrants);
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("Timed out writing the last events to the audit log");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** One file. A gap is marked by the next write that succeeds. */
    private final class Sink {
        private final RotatingFile file;
        private final long leaveBytes;
        private long unreported;
        private boolean failing;

        Sink(Settings settings, String name, long leaveBytes) throws IOException {
            this.leaveBytes = leaveBytes;
            file = new RotatingFile(settings.directory().resolve(name), settings.fileBytes(), settings.fileCount());
            file.append(List.of());
        }

        void write(List<String> events, long dropped) {
            drop(dropped);
            List<String> lines = new ArrayList<>(events);
            if (unreported > 0) {
                JsonObject gap = event("dropped", null);
                gap.addProperty("count", unreported);
                lines.add(gap.toString());
            }
            if (lines.isEmpty()) {
                return;
            }
            try {
                file.requireFree(leaveBytes);
                file.append(lines);
                unreported = 0;
                failing = false;
            } catch (IOException failed) {
                if (!failing) {
                    LOG.error(
                            "Failed to write {}; dropping audit events until it is writable: {}",
                            file.path(),
                            failed.toString());
                }
                failing = true;
                drop(events.size());
            }
        }

        private void drop(long count) {
            unreported += count;
            dropCount.increment((double) count);
        }
    }
}
