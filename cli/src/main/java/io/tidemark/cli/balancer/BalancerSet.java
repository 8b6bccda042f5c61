// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.balancer;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "set",
        description = "Override the balancer.* node settings on the running cluster, until --reset. Running moves"
                + " continue, at the new throttle.")
final class BalancerSet implements Callable<Integer> {
    private final Session session;

    @Option(names = "--mode", paramLabel = "MODE", description = "off, repair or balance.")
    private @Nullable Mode mode;

    @Option(
            names = "--lost-after",
            paramLabel = "TIME",
            converter = Units.SecondsAsMillis.class,
            description = "How long a broker is down before its replicas are replaced, such as 900 or 15m.")
    private @Nullable Long lostAfterMs;

    @Option(
            names = "--throttle",
            paramLabel = "BYTES_PER_S",
            converter = Units.ByteRate.class,
            description = "How fast each broker copies new replicas, such as 50MB.")
    private @Nullable Long throttleBytesPerS;

    @Option(
            names = "--disk-max-percent",
            paramLabel = "PERCENT",
            description = "Disk use above which replicas move off a broker, 10 to 100.")
    private @Nullable Integer diskMaxPercent;

    @Option(names = "--reset", description = "Remove the earlier overrides, so that the node settings apply.")
    private boolean reset;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    enum Mode {
        OFF,
        REPAIR,
        BALANCE
    }

    BalancerSet(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        BalancerSettings settings = BalancerSettings.newBuilder()
                .setMode(
                        mode == null
                                ? BalancerMode.BALANCER_MODE_UNSPECIFIED
                                : BalancerMode.valueOf("BALANCER_MODE_" + mode))
                .setLostAfterMs(positive("--lost-after", lostAfterMs))
                .setThrottleBytesPerS(positive("--throttle", throttleBytesPerS))
                .setDiskMaxPercent((int) positive("--disk-max-percent", diskMaxPercent))
                .build();
        if (!reset && settings.equals(BalancerSettings.getDefaultInstance())) {
            throw CommandException.usage("nothing to change: pass --mode, another setting or --reset");
        }
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            admin.alterBalancer(AlterBalancerRequest.newBuilder()
                    .setSet(settings)
                    .setReset(reset)
                    .build());
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("altered", "the balancer"));
        } else {
            session.terminal().line("Altered the balancer.");
        }
        return ExitCode.OK;
    }

    /** 0 if the option was not given. */
    private static long positive(String option, @Nullable Number value) {
        if (value != null && value.longValue() < 1) {
            throw CommandException.usage(option + " must be positive");
        }
        return value == null ? 0 : value.longValue();
    }
}
