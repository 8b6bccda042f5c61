// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceCredentials;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceProvider;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceServers;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a source on first use, and turns its exceptions into failed reads, so that a bad link affects only itself. */
final class GuardedSource implements BatchSource {
    private static final long CREDENTIALS_CHECK_MS = 2_000;

    private final LinkPlan.Source source;
    private final SourceCredentials credentials;
    private final Executor closer;
    private @Nullable SourceAddress address;
    private long nextCheckMs;
    private @Nullable BatchSource opened;

    GuardedSource(LinkPlan.Source source, SourceCredentials credentials, Executor closer) {
        this.credentials = credentials;
        this.closer = closer;
        this.source = source;
    }

    @Override
    public int leaderOf(SourcePartition partition) {
        return opened == null ? NO_LEADER : opened.leaderOf(partition);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        try {
            current().fetch(fetch, done);
        } catch (RuntimeException | LinkageError failure) {
            done.accept(fetch.failed(
                    SourceRead.Cause.UNAVAILABLE,
                    "cannot connect to " + source.address() + ": " + failure.getMessage()));
        }
    }

    /** Reconnects when the source's credentials file changes. */
    private BatchSource current() {
        if (opened != null && MonotonicClock.nowMs() < nextCheckMs) {
            return opened;
        }
        SourceAddress resolved = SourceServers.resolve(credentials, source.address(), source.brokers());
        if (opened == null || !resolved.equals(address)) {
            BatchSource previous = opened;
            opened = SourceProvider.of(resolved).openBatches(resolved, source.clusterId());
            address = resolved;
            if (previous != null) {
                closer.execute(previous::close);
            }
        }
        nextCheckMs = MonotonicClock.nowMs() + CREDENTIALS_CHECK_MS;
        return opened;
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
        }
    }
}
