// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceProvider;
import io.tidemark.mirror.source.SourceRead;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a source on first use, and turns its exceptions into failed reads, so that a bad link affects only itself. */
final class GuardedSource implements BatchSource {
    private final LinkPlan.Source source;
    private @Nullable BatchSource opened;

    GuardedSource(LinkPlan.Source source) {
        this.source = source;
    }

    @Override
    public int leaderOf(SourcePartition partition) {
        return opened == null ? NO_LEADER : opened.leaderOf(partition);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        try {
            if (opened == null) {
                opened = SourceProvider.of(source.address()).openBatches(source.address(), source.clusterId());
            }
            opened.fetch(fetch, done);
        } catch (RuntimeException | LinkageError failure) {
            done.accept(fetch.failed(
                    SourceRead.Cause.UNAVAILABLE,
                    "cannot connect to " + source.address() + ": " + failure.getMessage()));
        }
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
        }
    }
}
