// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.balancer;

import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.DescribeBalancerResponse;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The balancer's status, as text and as JSON.
 *
 * @param overridden the options of {@code balancer set} that override node settings
 */
record BalancerReport(
        Settings settings,
        List<String> overridden,
        boolean hasController,
        List<Broker> brokers,
        List<Move> moves,
        List<Wait> waits) {
    /** Numbers are 0 until the balancer has run. */
    record Settings(String mode, long lostAfterMs, long throttleBytesPerS, int diskMaxPercent) {}

    record Broker(int id, String state, int replicas, boolean decommissioned) {}

    record Move(String topic, int partition, String goal, List<Integer> from, List<Integer> to, String reason) {}

    record Wait(String goal, int partitions, boolean blocked, String reason) {
        String line() {
            return (blocked ? "Blocked: " : "Waiting: ")
                    + (goal.isEmpty()
                            ? ""
                            : goal + (partitions == 0 ? "" : " of " + partitions + " partition(s)") + ": ")
                    + reason;
        }
    }

    static BalancerReport of(DescribeBalancerResponse response) {
        BalancerSettings settings = response.getSettings();
        return new BalancerReport(
                new Settings(
                        word(settings.getMode().name()),
                        settings.getLostAfterMs(),
                        settings.getThrottleBytesPerS(),
                        settings.getDiskMaxPercent()),
                overridden(response.getOverrides()),
                response.getHasController(),
                response.getBrokersList().stream()
                        .map(broker -> new Broker(
                                broker.getBrokerId(),
                                broker.getRegistered() ? (broker.getDown() ? "down" : "live") : "unregistered",
                                broker.getReplicas(),
                                broker.getDecommissioned()))
                        .toList(),
                response.getMovesList().stream()
                        .map(move -> new Move(
                                move.getTopic(),
                                move.getPartition(),
                                word(move.getGoal().name()),
                                List.copyOf(move.getRemovingList()),
                                List.copyOf(move.getAddingList()),
                                move.getReason()))
                        .toList(),
                response.getWaitsList().stream()
                        .map(wait -> new Wait(
                                word(wait.getGoal().name()), wait.getPartitions(), wait.getBlocked(), wait.getReason()))
                        .toList());
    }

    private static List<String> overridden(BalancerSettings overrides) {
        return Stream.of(
                        overrides.getModeValue() == 0 ? "" : "mode",
                        overrides.getLostAfterMs() == 0 ? "" : "lost-after",
                        overrides.getThrottleBytesPerS() == 0 ? "" : "throttle",
                        overrides.getDiskMaxPercent() == 0 ? "" : "disk-max-percent")
                .filter(option -> !option.isEmpty())
                .toList();
    }

    private static String word(String constant) {
        return constant.substring(constant.lastIndexOf('_') + 1)
                .replace("UNSPECIFIED", "")
                .toLowerCase(Locale.ROOT);
    }

    boolean needsOperator() {
        return !hasController || waits.stream().anyMatch(Wait::blocked);
    }

    void print(Terminal terminal) {
        terminal.line("Mode: " + settings.mode()
                + (settings.lostAfterMs() == 0 || settings.throttleBytesPerS() == 0 || settings.diskMaxPercent() == 0
                        ? ""
                        : " (lost after " + settings.lostAfterMs() + " ms, throttle " + settings.throttleBytesPerS()
                                + " bytes/s, disk limit " + settings.diskMaxPercent() + "%)"));
        if (!overridden.isEmpty()) {
            terminal.line("Set by 'tidemark balancer set': " + String.join(", ", overridden));
        }
        Table table = new Table("BROKER", "STATE", "REPLICAS");
        brokers.forEach(broker -> table.row(
                broker.id(), broker.state() + (broker.decommissioned() ? ", decommissioned" : ""), broker.replicas()));
        terminal.line("");
        table.print(terminal);
        terminal.line("");
        printProgress(terminal);
    }

    void printProgress(Terminal terminal) {
        if (moves.isEmpty()) {
            terminal.line("No move is running.");
        } else {
            Table table = new Table("PARTITION", "GOAL", "FROM", "TO", "STATE");
            moves.forEach(move -> table.row(
                    (move.topic().isEmpty() ? "(hidden)" : move.topic()) + "-" + move.partition(),
                    move.goal(),
                    move.from(),
                    move.to(),
                    move.reason()));
            table.print(terminal);
        }
        waits.forEach(wait -> terminal.line(wait.line()));
        if (!hasController) {
            terminal.line(
                    "Blocked: no controller is active, so this status may be out of date; see 'tidemark cluster health'");
        }
    }
}
