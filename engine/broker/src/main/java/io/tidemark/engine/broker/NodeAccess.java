// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.engine.security.audit.AuditFiles;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts a node's authorizer and audit log, and finds the metadata index from which its users and ACLs are current. */
final class NodeAccess implements AutoCloseable {
    private static final long BARRIER_TIMEOUT_MS = 5_000;
    private static final long RETRY_MS = 100;

    private final MetadataClient metadata;
    private final @Nullable AuditFiles audit;
    private final AclAuthorizer authorizer;
    private volatile boolean closed;

    /** Call it before any other image listener is added. */
    NodeAccess(NodeConfig config, MetadataClient metadata, MeterRegistry registry, ShareRefusals refusals)
            throws StartupException {
        this.metadata = metadata;
        this.audit = startAudit(config, registry, refusals);
        this.authorizer = new AclAuthorizer(
                ConfigKey.ACCESS.mode(config.values()),
                ConfigKey.ACCESS.superUsers(config.values()),
                audit == null ? AuditLog.NONE : audit,
                refusals,
                ConfigKey.ACCESS.exporters(config.values()));
        metadata.addListener(authorizer);
    }

    private static @Nullable AuditFiles startAudit(NodeConfig config, MeterRegistry registry, ShareRefusals refusals)
            throws StartupException {
        AuditFiles.Settings settings = ConfigKey.ACCESS.audit(config.values()).orElse(null);
        if (settings == null) {
            return null;
        }
        try {
            AuditFiles files = new AuditFiles(
                    settings,
                    config.nodeId(),
                    Clock.system(),
                    Metric.AUTHORIZATION_DENIALS.counter(registry),
                    Metric.AUDIT_EVENTS_DROPPED.counter(registry),
                    refusals);
            files.start();
            return files;
        } catch (IOException unusable) {
            throw new StartupException(
                    "cannot write the audit log in " + settings.directory() + " (" + unusable
                            + "); fix it or set audit.log.dir",
                    unusable);
        }
    }

    Authorizer authorizer() {
        return authorizer;
    }

    /**
     * The first image may come from a voter that lags. An empty change passes through the Raft log, so
     * the index in its response covers every earlier change. Unlike a registration, this also works without the broker role.
     */
    void catchUp() {
        if (closed) {
            return;
        }
        metadata.submit(new ClusterCommand.AlterConfigs(List.of()), BARRIER_TIMEOUT_MS)
                .whenComplete((answer, failure) -> {
                    if (failure == null && answer.isOk()) {
                        authorizer.readyAt(answer.index());
                    } else {
                        CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS, Runnable::run)
                                .execute(this::catchUp);
                    }
                });
    }

    @Override
    public void close() {
        closed = true;
        if (audit != null) {
            audit.close();
        }
    }
}
