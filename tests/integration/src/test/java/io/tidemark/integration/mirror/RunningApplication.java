// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An application that writes the numbers from 0 on to three partitions in turn, and reads them with several consumers: groups of the
 * "classic" and the "consumer" protocol, and an "assigned" one. It is never restarted. Thread-safe.
 *
 * <p>A program gets the bootstrap address, the topic, a CA file, a user, a password and its readers as arguments. It prints the lines
 * that {@link #report} takes. A line of input stops its producer, and the end of the input stops the program.
 */
final class RunningApplication implements AutoCloseable {
    static final int PARTITIONS = 3;
    static final String USER = "application";
    static final String PASSWORD = "a-password-of-both-sites";
    private static final String PRODUCER = "producer";

    final String topic;
    final List<String> readers;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Progress> roles = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private @Nullable Process process;
    private int sent = -1;
    private volatile boolean isProducing = true;
    private volatile boolean isOpen = true;

    /** The numbers that a producer has had acknowledged or a consumer has read. */
    private static final class Progress {
        final BitSet numbers = new BitSet();
        final long[] lastNanos = new long[PARTITIONS];
        long pauseNanos;
    }

    RunningApplication(String topic, String... readers) {
        this.topic = topic;
        this.readers = List.of(readers);
        roles.put(PRODUCER, new Progress());
        this.readers.forEach(reader -> roles.put(reader, new Progress()));
    }

    /** Runs a part of the application in this process. */
    void run(Runnable part) {
        threads.execute(() -> {
            try {
                part.run();
            } catch (RuntimeException failure) {
                report("failed -1 " + failure);
            }
        });
    }

    /** Runs the application as a program. */
    synchronized void launch(List<String> program, String bootstrap, Path caFile, Path log) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(bootstrap, topic, caFile.toString(), USER, PASSWORD, String.join(",", readers)));
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        run(() -> output.lines().forEach(this::report));
    }

    /** Takes "acked N", "failed N CAUSE", "sent COUNT", "read READER N" or "error READER CAUSE". */
    synchronized void report(String line) {
        String[] words = line.split(" ", 3);
        switch (words[0]) {
            case "acked" -> onNumber(PRODUCER, words[1]);
            case "read" -> onNumber(words[1], words[2]);
            case "sent" -> sent = Integer.parseInt(words[1]);
            case "error" -> errors.add(line);
            default -> failures.add(line);
        }
    }

    private void onNumber(String role, String text) {
        Progress progress = roles.get(role);
        int number = Integer.parseInt(text);
        if (!progress.numbers.get(number)) {
            long nowNanos = System.nanoTime();
            long lastNanos = progress.lastNanos[number % PARTITIONS];
            progress.pauseNanos = Math.max(progress.pauseNanos, lastNanos == 0 ? 0 : nowNanos - lastNanos);
            progress.lastNanos[number % PARTITIONS] = nowNanos;
            progress.numbers.set(number);
        }
    }

    synchronized BitSet acknowledged() {
        return read(PRODUCER);
    }

    synchronized BitSet read(String reader) {
        return (BitSet) roles.get(reader).numbers.clone();
    }

    /** The roles that have yet to pass this number in some partition. */
    synchronized List<String> behind(int number) {
        return roles.entrySet().stream()
                .filter(role -> role.getValue().numbers.stream()
                                .filter(each -> each > number)
                                .map(each -> each % PARTITIONS)
                                .distinct()
                                .count()
                        < PARTITIONS)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** By role, the longest time between two new records of one partition since the last call, in milliseconds. */
    synchronized Map<String, Long> takePausesMs() {
        Map<String, Long> pauses = new TreeMap<>();
        roles.forEach((role, progress) -> {
            pauses.put(role, TimeUnit.NANOSECONDS.toMillis(progress.pauseNanos));
            progress.pauseNanos = 0;
        });
        return pauses;
    }

    /** The writes that failed, and the parts of the application that ended with an exception. */
    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    /** What polls have reported instead of records. */
    synchronized List<String> errors() {
        return List.copyOf(errors);
    }

    /** The number of records that the producer has sent; -1 until it has stopped and flushed. */
    synchronized int sent() {
        return sent;
    }

    boolean isProducing() {
        return isProducing;
    }

    boolean isOpen() {
        return isOpen;
    }

    synchronized void stopProducing() {
        isProducing = false;
        try {
            if (process != null) {
                process.getOutputStream().write('\n');
                process.getOutputStream().flush();
            }
        } catch (IOException ended) {
            throw new UncheckedIOException(ended);
        }
    }

    @Override
    public void close() {
        isProducing = false;
        isOpen = false;
        synchronized (this) {
            if (process != null) {
                process.destroyForcibly();
            }
        }
        threads.shutdown();
        try {
            if (!threads.awaitTermination(10, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
