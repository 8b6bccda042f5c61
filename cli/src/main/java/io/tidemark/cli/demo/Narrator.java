// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Terminal;
import java.util.List;

/**
 * Prints the demo's progress: one line per event, and on a terminal a status line that is overwritten. Writes to
 * standard error if standard output carries JSON. Used by one thread.
 */
final class Narrator {
    private static final long QUIET_PROGRESS_NANOS = 1_000_000_000L;
    private static final int LABEL_WIDTH = 10;

    private final Terminal terminal;
    private final boolean hasJson;
    private boolean hasProgress;
    private String lastQuietLine = "";
    private long nextQuietNanos = System.nanoTime();

    Narrator(Terminal terminal, boolean hasJson) {
        this.terminal = terminal;
        this.hasJson = hasJson;
    }

    /** An event under a short label. */
    void tell(String label, String text) {
        clearProgress();
        print(label + " ".repeat(Math.max(1, LABEL_WIDTH - label.length())) + text);
    }

    /** Lines set in under the last event. */
    void detail(List<String> lines) {
        clearProgress();
        lines.forEach(line -> print(" ".repeat(LABEL_WIDTH) + line));
    }

    /** How far it is. */
    void progress(String label, String text) {
        String line = label + " ".repeat(Math.max(1, LABEL_WIDTH - label.length())) + text;
        if (terminal.isInteractive() && !hasJson) {
            terminal.out().print("\r\u001b[2K" + line);
            terminal.out().flush();
            hasProgress = true;
        } else if (!line.equals(lastQuietLine) && System.nanoTime() - nextQuietNanos >= 0) {
            lastQuietLine = line;
            nextQuietNanos = System.nanoTime() + QUIET_PROGRESS_NANOS;
            print(line);
        }
    }

    /** Ends a demo with its report as JSON, or else with one of the two sentences. Returns the exit code. */
    int conclude(Object report, boolean proven, String proof, String failure) {
        if (hasJson) {
            terminal.json(report);
        } else {
            terminal.line(proven ? "PROVEN: " + proof : "FAILED: " + failure);
        }
        return proven ? ExitCode.OK : ExitCode.ERROR;
    }

    private void clearProgress() {
        if (hasProgress) {
            terminal.out().print("\r\u001b[2K");
            hasProgress = false;
        }
    }

    private void print(String line) {
        if (hasJson) {
            terminal.news(line);
        } else {
            terminal.line(line);
        }
    }
}
