// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.topic.TopicText;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.diagnostics.SilentNodes;
import io.tidemark.text.TextFiles;
import io.tidemark.v1.TopicDescription;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark produce}: each line of the input becomes one record, byte for byte. */
@Command(
        name = "produce",
        description =
                "Write each line of a file or of standard input as one record. Exits with 0 only if every line was"
                        + " acknowledged.",
        footer = {
            "",
            "Examples:",
            "  tidemark produce orders --file orders.csv",
            "  echo 'alice:one apple' | tidemark produce orders --key-separator : --header source=shop",
            "  tidemark consume orders -o json | tidemark produce copy --input json"
        })
public final class Produce implements Callable<Integer> {
    /** Longer than a failover takes, and short for a person who waits. */
    private static final int STALL_MS = 3_000;

    private final Session session;

    @Parameters(paramLabel = "TOPIC", description = "Topic to write to.")
    private String topic = "";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Input file. Default: standard input.")
    private @Nullable Path file;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Separator between the key and the value in each line. Default: lines have no key.")
    private @Nullable String keySeparator;

    /** What a line of the input is. */
    enum InputForm {
        /** A value, or with --key-separator a key and a value. */
        lines,
        /** A record as consume -o json prints it. */
        json
    }

    @Option(
            names = "--input",
            paramLabel = "FORM",
            defaultValue = "lines",
            description = "Input format: lines (stored byte for byte) or json (one record per line, as printed by"
                    + " 'consume -o json'). Default: lines.")
    private InputForm input = InputForm.lines;

    @Option(
            names = "--header",
            paramLabel = "KEY=VALUE",
            description = "A header to add to every record; may be repeated. Not with --input json.")
    private List<String> headers = new ArrayList<>();

    @Option(names = "--partition", paramLabel = "N", description = "Write to this partition only.")
    private @Nullable Integer partition;

    @Mixin
    private ProducerOptions producerOptions = new ProducerOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The command in a session. */
    public Produce(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        LineFormat format = format();
        cluster.warnIfSet(session.terminal(), "partitioner.class", "partitioner.ignore.keys", "interceptor.classes");
        long startNanos = System.nanoTime();
        PendingWrites writes = new PendingWrites();
        Optional<String> inputProblem;
        try (InputStream in = open();
                Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            checkTopic(admin);
            try (LineReader lines = new LineReader(in);
                    StallWatch watch = new StallWatch(
                            session.terminal(),
                            admin,
                            () -> SilentNodes.known(admin),
                            writes::acknowledged,
                            writes::sent,
                            STALL_MS);
                    Producer producer = session.clients().producer(cluster.clientConfig(producerOptions.settings()))) {
                watch.start();
                inputProblem = send(lines, format, producer, writes);
                producer.flush();
            } finally {
                session.terminal().clearProgress();
            }
        }
        PendingWrites.Failure failure = writes.firstFailure();
        if (failure != null) {
            throw CommandException.failed("line " + failure.lineNumber() + ": "
                    + failure.cause().getMessage() + " (" + writes.acknowledged() + " of " + writes.sent()
                    + " lines sent were acknowledged)");
        }
        if (inputProblem.isPresent()) {
            throw CommandException.failed(inputProblem.get() + ". " + writes.acknowledged() + " record(s) written");
        }
        report(writes.acknowledged(), (System.nanoTime() - startNanos) / 1_000_000);
        return ExitCode.OK;
    }

    /** Even an input without lines must not succeed on a topic that does not exist. */
    private void checkTopic(Admin admin) {
        TopicDescription found = TopicText.requireFound(admin.describeTopics(List.of(topic)));
        if (partition != null) {
            TopicText.requirePartition(found, partition);
        }
    }

    private InputStream open() throws IOException {
        if (file == null) {
            return new FilterInputStream(System.in) {
                @Override
                public void close() {
                    // The process's input is not this command's to close.
                }
            };
        }
        return TextFiles.open(file);
    }

    private LineFormat format() {
        OptionalInt target = partition == null ? OptionalInt.empty() : OptionalInt.of(partition);
        if (input == InputForm.lines) {
            return new RawLines(session.terminal(), topic, target, keySeparator == null ? "" : keySeparator, headers);
        }
        if (keySeparator != null || !headers.isEmpty()) {
            throw CommandException.usage("--input json cannot be combined with --key-separator or --header");
        }
        return new JsonLines(session.terminal(), topic, target);
    }

    /** Sends lines until the input ends, a write fails or a line is invalid. Returns the problem of an invalid line. */
    private Optional<String> send(LineReader lines, LineFormat format, Producer producer, PendingWrites writes)
            throws IOException {
        InputProgress progress = new InputProgress(session.terminal(), inputBytes(), System.nanoTime());
        long lineNumber = 0;
        try {
            for (byte[] line = lines.next(); line != null && writes.firstFailure() == null; line = lines.next()) {
                ProducerRecord record = format.read(line, ++lineNumber);
                if (record != null) {
                    writes.add(lineNumber, producer.send(record));
                }
                progress.show(lines.readBytes(), writes.acknowledged(), System.nanoTime());
            }
            return Optional.empty();
        } catch (CommandException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Size of the input; 0 when it is not known. */
    private long inputBytes() throws IOException {
        return file != null && Files.isRegularFile(file) ? Files.size(file) : 0;
    }

    private void report(long records, long elapsedMs) {
        if (output.isJson()) {
            session.terminal().json(new Result(topic, records, elapsedMs));
        } else {
            session.terminal()
                    .line(String.format(
                            Locale.ROOT, "Wrote %d record(s) to %s in %.1f s.", records, topic, elapsedMs / 1000.0));
        }
    }

    private record Result(String topic, long records, long elapsedMs) {}
}
