// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The process of a {@link Worker}. The nodes are its children. */
final class WorkerProcess {
    private final Process process;

    WorkerProcess(List<String> command) throws IOException {
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Sends a request and returns the reply. No call may follow a timeout. */
    String call(String request, double limitSeconds) throws IOException, InterruptedException, TimeoutException {
        if (limitSeconds <= 0) {
            throw new TimeoutException();
        }
        process.outputWriter().append(request).append('\n').flush();
        FutureTask<String> reply = new FutureTask<>(this::readReply);
        Thread reader = new Thread(reply, "worker-reply");
        reader.setDaemon(true);
        reader.start();
        try {
            return reply.get((long) Math.ceil(limitSeconds), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    private String readReply() throws IOException {
        BufferedReader output = process.inputReader();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(Worker.DONE)) {
                return line.substring(Worker.DONE.length());
            }
            if (line.startsWith(Worker.FAILED)) {
                throw new IOException(line.substring(Worker.FAILED.length()));
            }
            System.out.println(line);
        }
        throw new IOException("the load generator exited; see its output above");
    }

    /** The worker, then its nodes. */
    List<ProcessHandle> processes() {
        return process.isAlive()
                ? Stream.concat(Stream.of(process.toHandle()), process.descendants())
                        .toList()
                : List.of();
    }

    void stopGracefully() throws IOException, InterruptedException {
        process.getOutputStream().close();
        process.waitFor(1, TimeUnit.MINUTES);
    }

    void kill() {
        processes().forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
