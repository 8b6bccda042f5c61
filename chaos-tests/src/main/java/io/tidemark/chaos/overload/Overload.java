// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.overload.shares.Protocol;
import io.tidemark.chaos.overload.shares.ShareRun;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code chaos overload} command. */
@Command(
        name = "overload",
        description = "Overload real nodes. Exits with 1 if a node exits or is fenced, or a well-behaved client fails.")
public final class Overload implements Workload {
    private static final double MAX_FACTOR = 100;
    private static final int MAX_FILL_SECONDS = 600;

    /** The ratio of the profiles' heaps, rounded up. */
    private static final int SERVER_SCALE = 11;

    @Option(names = "--load", split = ",", description = "loads to run (${DEFAULT-VALUE})")
    private List<String> names = new ArrayList<>(knownNames());

    @Option(names = "--profile", split = ",", description = "memory profiles: small, server (both)")
    private List<OverloadRun.Profile> profiles = new ArrayList<>(List.of(OverloadRun.Profile.values()));

    @Option(names = "--backlog", description = "factor on the amount of stored data (${DEFAULT-VALUE})")
    private double backlog = 1;

    @Option(names = "--clients", description = "factor on the number of clients (${DEFAULT-VALUE})")
    private double clients = 1;

    @Option(names = "--shares", description = "run only the cases in which a greedy caller competes with a tenant")
    private boolean onlyShares;

    @Option(names = "--no-shares", description = "leave out those cases")
    private boolean noShares;

    @Option(names = "--protocol", split = ",", description = "protocols of those cases: grpc, kafka (both)")
    private List<Protocol> protocols = new ArrayList<>(List.of(Protocol.values()));

    @Option(
            names = "--fill-time",
            paramLabel = "SECONDS",
            description = "longest wait of such a case for its limit (${DEFAULT-VALUE})")
    private int fillSeconds = 60;

    private record Share(String name, Protocol protocol) {}

    @Override
    public void validate() {
        if (!knownNames().containsAll(names)) {
            throw new IllegalArgumentException("--load must be among " + knownNames());
        }
        if (!(Math.min(backlog, clients) > 0 && Math.max(backlog, clients) <= MAX_FACTOR)) {
            throw new IllegalArgumentException("--backlog and --clients must be above 0 and at most " + MAX_FACTOR);
        }
        if (fillSeconds < 1 || fillSeconds > MAX_FILL_SECONDS) {
            throw new IllegalArgumentException("--fill-time must be 1 to " + MAX_FILL_SECONDS);
        }
    }

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        for (OverloadRun.Profile profile : profiles) {
            String size = profile.name().toLowerCase(Locale.ROOT);
            for (Load load : Load.ALL) {
                if (!onlyShares && names.contains(load.name())) {
                    runner.run(
                            load.name() + "-" + size,
                            Map.of("--load", load.name(), "--profile", size),
                            run -> new OverloadRun(run, load.nodeCount(), profile)
                                    .apply(load, new Scale(clients, backlog)));
                }
            }
            Deque<Share> left = shares();
            while (!noShares && !left.isEmpty()) {
                String loads = left.stream().map(Share::name).distinct().collect(Collectors.joining(","));
                Share first = left.remove();
                runner.run(
                        "shares-" + size,
                        Map.of("--load", loads, "--profile", size),
                        run -> share(run, profile, first, left));
            }
        }
    }

    private Deque<Share> shares() {
        Deque<Share> shares = new ArrayDeque<>();
        for (String name : ShareRun.names(Protocol.GRPC)) {
            protocols.stream()
                    .filter(protocol ->
                            names.contains(name) && ShareRun.names(protocol).contains(name))
                    .forEach(protocol -> shares.add(new Share(name, protocol)));
        }
        return shares;
    }

    /** Runs cases on one cluster until a case disturbs its nodes. */
    private void share(Run run, OverloadRun.Profile profile, Share first, Deque<Share> left) throws IOException {
        int scale = profile == OverloadRun.Profile.SERVER ? SERVER_SCALE : 1;
        try (ShareRun shares = new ShareRun(run, OverloadRun.setup(run, 3, profile), scale)) {
            Share next = first;
            while (next != null) {
                boolean isIntact = shares.apply(next.name(), next.protocol(), Duration.ofSeconds(fillSeconds));
                next = isIntact ? left.poll() : null;
            }
        }
    }

    private static List<String> knownNames() {
        return Stream.concat(Load.ALL.stream().map(Load::name), ShareRun.names(Protocol.GRPC).stream())
                .toList();
    }
}
