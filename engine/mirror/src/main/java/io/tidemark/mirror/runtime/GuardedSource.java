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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens a source on first use, and turns its exceptions into failed reads, so that a bad link affects only itself. */
final class GuardedSource implements BatchSource {
    private static final long CREDENTIALS_CHECK_MS = 2_000;

    private final LinkPlan.Source source;
    private final SourceCredentials credentials;
    private final Executor closer;
    private final Function<SourceAddress, BatchSource> opener;
    private @Nullable SourceAddress address;
    private long nextCheckMs;

    /** Read by the threads that deliver responses, and changed before a connection is closed. */
    private volatile @Nullable BatchSource opened;

    GuardedSource(LinkPlan.Source source, SourceCredentials credentials, Executor closer) {
        this(source, credentials, closer, address -> SourceProvider.of(address)
                .openBatches(address, source.clusterId()));
    }

    GuardedSource(
            LinkPlan.Source source,
            SourceCredentials credentials,
            Executor closer,
            Function<SourceAddress, BatchSource> opener) {
        this.opener = opener;
        this.credentials = credentials;
        this.closer = closer;
        this.source = source;
    }

    @Override
    public int leaderOf(SourcePartition partition) {
        BatchSource connection = opened;
        return connection == null ? NO_LEADER : connection.leaderOf(partition);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        try {
            BatchSource connection = current();
            // Closing a connection fails its fetches, which says nothing about the source.
            connection.fetch(
                    fetch,
                    reads -> done.accept(
                            connection.equals(opened) ? reads : fetch.failed(SourceRead.Cause.RESOLVING, "")));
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
            opened = opener.apply(resolved);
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
        BatchSource connection = opened;
        opened = null;
        if (connection != null) {
            connection.close();
        }
    }
}
