// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.cli.terminal.Terminal;
import java.util.Locale;

/** A progress line on an interactive terminal, redrawn at most ten times a second. Thread-safe. */
public final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 30;
    private static final long STEP_NANOS = 100_000_000;

    private final Terminal terminal;
    private final long startNanos = System.nanoTime();
    private long drawnNanos = startNanos;

    public ProgressBar(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Shows {@code done} of {@code total} in any unit, with the bytes processed and their rate. */
    public synchronized void show(long done, long total, long bytes) {
        long nowNanos = System.nanoTime();
        if (nowNanos - drawnNanos < STEP_NANOS) {
            return;
        }
        drawnNanos = nowNanos;
        double share = total <= 0 ? 0 : Math.min(1, (double) done / total);
        int filled = (int) (share * WIDTH);
        terminal.progress(String.format(
                Locale.ROOT,
                "[%s%s] %3d %%  %s  %.1f MB/s",
                "#".repeat(filled),
                ".".repeat(WIDTH - filled),
                (int) (share * 100),
                BackupText.size(bytes),
                bytes * 1e3 / (nowNanos - startNanos)));
    }

    @Override
    public void close() {
        terminal.clearProgress();
    }
}
