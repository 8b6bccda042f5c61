// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.restore.RestoreProgress;
import io.tidemark.cli.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/** Announces each phase of a restore and shows a progress bar for it. */
public final class RestoreBar implements RestoreProgress, AutoCloseable {
    private final Terminal terminal;
    private ProgressBar bar;
    private @Nullable Phase shown;

    public RestoreBar(Terminal terminal) {
        this.terminal = terminal;
        this.bar = new ProgressBar(terminal);
    }

    @Override
    public void update(Phase phase, long doneBytes, long totalBytes) {
        if (phase != shown) {
            shown = phase;
            terminal.news(phase == Phase.IMPORT ? "importing" : "reading back and comparing hashes");
            bar = new ProgressBar(terminal);
        }
        bar.show(doneBytes, totalBytes, doneBytes);
    }

    @Override
    public void close() {
        bar.close();
    }
}
