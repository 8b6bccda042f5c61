// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.Scenario;
import io.tidemark.benchmarks.load.Scenarios;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.load.Visit;
import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs inside a system's load generator: reads one request per line from standard input and replies on standard output. */
public final class Worker {
    static final String START = "start";
    static final String PROFILE = "profile";
    static final String DONE = "done ";
    static final String FAILED = "failed ";

    private final LogSystem system;
    private final Visit visit;
    private final RunTimes times;

    /** A worker for a system that {@code visit} will start. */
    public Worker(LogSystem system, Visit visit, RunTimes times) {
        this.system = system;
        this.visit = visit;
        this.times = times;
    }

    /** Serves requests until the input ends. */
    public void serve() throws IOException, InterruptedException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String request = input.readLine(); request != null; request = input.readLine()) {
            try {
                System.out.println(DONE + handle(request));
            } catch (IOException | RuntimeException e) {
                String cause = e.getCause() == null ? "" : ", caused by " + e.getCause();
                System.out.println(FAILED + (e + cause).replace('\n', ' '));
            }
        }
    }

    /** The request for a turn. The system is the worker's, or one that shares its cluster. */
    static String turnRequest(String scenario, String system) {
        return scenario + " " + system;
    }

    private String handle(String request) throws IOException, InterruptedException {
        switch (request) {
            case START -> visit.start();
            case PROFILE -> system.startProfile();
            default -> {
                String[] words = request.split(" ", 2);
                LogSystem loaded = words[1].equals(system.name()) ? system : system.withOwnClients();
                return ResultFile.toJson(turn(Scenarios.named(List.of(words[0])).get(0), loaded));
            }
        }
        return "";
    }

    private RunResult turn(Scenario scenario, LogSystem loaded) throws IOException, InterruptedException {
        Scenario.Outcome outcome = scenario.run(loaded, times);
        scenario.repair(loaded);
        if (system.nodes().size() < TopicSpec.REPLICATION_FACTOR) {
            throw new IllegalStateException("a node exited during the turn");
        }
        return new RunResult(
                loaded.name(), scenario.name(), 0, outcome.metrics(), outcome.settings(), outcome.curves());
    }
}
