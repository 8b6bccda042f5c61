// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.repair.Operator;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Where a command's results and news go. Results go to standard output, news and errors to standard error. */
public final class Terminal implements Operator {

    /** Back to the line's beginning, and nothing of what was there. */
    private static final String OVERWRITE = "\r\u001b[2K";

    private final CheckedOutput checkedOut;
    private final PrintStream out;
    private final PrintStream err;
    private final boolean interactive;
    private final boolean errInteractive;
    private boolean hasProgress;
    private boolean isOfProcess;

    /**
     * A terminal on two streams.
     *
     * @param interactive whether a person looks at {@code out}, so that a line may be overwritten
     * @param errInteractive the same of {@code err}
     */
    public Terminal(OutputStream out, OutputStream err, boolean interactive, boolean errInteractive) {
        this.checkedOut = new CheckedOutput(out);
        this.out = new PrintStream(checkedOut, true, StandardCharsets.UTF_8);
        this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
        this.interactive = interactive;
        this.errInteractive = errInteractive;
    }

    /** The process's own streams. */
    public static Terminal ofProcess() {
        Terminal terminal = new Terminal(
                new FileOutputStream(FileDescriptor.out),
                System.err,
                Boolean.getBoolean("tidemark.terminal"),
                Boolean.getBoolean("tidemark.terminal.err"));
        terminal.isOfProcess = true;
        return terminal;
    }

    /** Prints one line of result. */
    public void line(String text) {
        out.print(Printable.lines(text) + '\n');
        out.flush();
    }

    /** Prints a record or map as {@link Json}. */
    public void json(Object result) {
        line(Json.pretty(result));
    }

    /** Prints a result as JSON on one line. */
    public void compactJson(Object result) {
        line(Json.compact(result));
    }

    /** Prints one line of news to standard error. */
    @Override
    public synchronized void news(String text) {
        clearProgress();
        err.print(Printable.lines(text) + '\n');
        err.flush();
    }

    /** Shows how far something is, in one line that is written over; nowhere unless a person looks at standard error. */
    @Override
    public synchronized void progress(String text) {
        if (errInteractive) {
            err.print(OVERWRITE + Printable.inline(text));
            err.flush();
            hasProgress = true;
        }
    }

    /** Takes that line away again. */
    @Override
    public synchronized void clearProgress() {
        if (hasProgress) {
            err.print(OVERWRITE);
            err.flush();
            hasProgress = false;
        }
    }

    /** Prints a warning to standard error. */
    @Override
    public void warn(String text) {
        news("warning: " + Printable.inline(text));
    }

    /** Prints an error to standard error, one line whatever the text. */
    public void error(String text) {
        news("error: " + text.strip().replaceAll("\\s*\\R\\s*", "; "));
    }

    /** Standard output for raw bytes. */
    public OutputStream rawOut() {
        return out;
    }

    /** Returns why standard output could not be written; a closed pipe is not a problem. */
    public Optional<String> outputProblem() {
        out.flush();
        return checkedOut.problem();
    }

    /** Whether a write to standard output has failed, for any reason. */
    public boolean isOutputGone() {
        return out.checkError();
    }

    /** Empty unless standard output is a pipe that can be watched. */
    public Optional<OutputPipe> pipe() {
        return Optional.ofNullable(isOfProcess ? OutputPipe.ofProcess() : null);
    }

    /** Standard output for text, as picocli writes it. */
    public PrintStream out() {
        return out;
    }

    /** Standard error for text, as picocli writes it. */
    public PrintStream err() {
        return err;
    }

    /** Whether a person looks at standard output. */
    public boolean isInteractive() {
        return interactive;
    }

    boolean isErrInteractive() {
        return errInteractive;
    }

    @Override
    public void runToEnd(Runnable work, String warning) {
        GracefulStop stop = new GracefulStop(() -> warn(warning));
        try (stop) {
            work.run();
        }
    }
}
