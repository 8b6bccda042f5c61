// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.overload.shares.Protocol;
import io.tidemark.chaos.overload.shares.ShareRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs the cases of a greedy caller and prints a line for each. They share one cluster until a case disturbs its nodes. */
record ShareReport(Path home, Path directory, OverloadRun.Profile profile, Duration fillTime) {
    /** The ratio of the profiles' heaps, rounded up. */
    private static final int SERVER_SCALE = 11;

    /** Returns false if a case failed or did not reach its limit. */
    boolean run(List<String> names, List<Protocol> protocols) throws IOException {
        Deque<Map.Entry<String, Protocol>> cases = new ArrayDeque<>();
        for (String name : ShareRun.names(Protocol.GRPC)) {
            protocols.stream()
                    .filter(protocol ->
                            names.contains(name) && ShareRun.names(protocol).contains(name))
                    .forEach(protocol -> cases.add(Map.entry(name, protocol)));
        }
        boolean passed = true;
        while (!cases.isEmpty()) {
            Path files = Files.createTempDirectory(Files.createDirectories(directory), "shares-");
            int scale = profile == OverloadRun.Profile.SERVER ? SERVER_SCALE : 1;
            try (ShareRun run = new ShareRun(OverloadRun.setup(home, files, 3, profile), scale)) {
                ShareRun.Result result;
                do {
                    result = apply(run, cases.remove(), files);
                    passed &= result.failures().isEmpty() && result.reachedLimit();
                } while (!cases.isEmpty() && !result.disturbedNodes());
            }
        }
        return passed;
    }

    private ShareRun.Result apply(ShareRun run, Map.Entry<String, Protocol> next, Path files) throws IOException {
        long startNanos = System.nanoTime();
        ShareRun.Result result = run.apply(next.getKey(), next.getValue(), fillTime);
        String verdict =
                result.reachedLimit() ? "passed" : "INCONCLUSIVE: the limit was not reached; raise --fill-time";
        System.out.printf(
                Locale.ROOT,
                "%-18s %-6s %4d s  %-5s %6d requests; tenant kept %3d %%; %s%n",
                next.getKey(),
                profile,
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                next.getValue(),
                result.requests(),
                result.keptPercent(),
                result.failures().isEmpty()
                        ? verdict
                        : "FAILED: " + String.join("; ", result.failures()) + "; node logs are in " + files);
        return result;
    }
}
