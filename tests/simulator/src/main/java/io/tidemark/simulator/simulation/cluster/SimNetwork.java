// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides whether, when and how often each message arrives. A node is a number, whose process changes with every start. */
public final class SimNetwork {
    private static final int NOBODY = -1;

    /** How many times more often the targeted broker loses messages to and from voters than the other brokers do. */
    private static final int CONTROL_LOSS_FACTOR = 2;

    /** The first node numbers of voters and clients; brokers are numbered from 0. */
    public static final int FIRST_VOTER = 100;

    public static final int FIRST_CLIENT = 1000;

    private final World world;
    private final Prng prng;
    private final Map<Integer, SimProcess> processes = new TreeMap<>();
    private final Map<Long, Long> cutUntilMicros = new TreeMap<>();
    private final Map<Long, Long> distanceMicros = new TreeMap<>();
    private final Map<Integer, Long> closedUntilMicros = new TreeMap<>();
    private final List<SimConnection> connections = new ArrayList<>();
    private boolean hasHardCuts;
    private double lossChance;
    private double controlLossChance;
    private int controlLossNode = NOBODY;
    private double duplicateChance;
    private double reorderChance;
    private double lateCommandChance;
    private long extraDelayMicros;
    private final Map<Integer, Long> imageDelayMicros = new TreeMap<>();

    public SimNetwork(World world) {
        this.world = world;
        this.prng = world.prng().fork("network");
    }

    World world() {
        return world;
    }

    Prng prng() {
        return prng;
    }

    public void setProcess(int node, SimProcess process) {
        processes.put(node, process);
    }

    @Nullable
    SimProcess process(int node) {
        SimProcess process = processes.get(node);
        return process != null && process.isAlive() ? process : null;
    }

    public void cut(int from, int to, long forMs) {
        cutUntilMicros.put(link(from, to), world.nowMicros() + forMs * 1000);
    }

    boolean isCut(int from, int to) {
        Long until = cutUntilMicros.get(link(from, to));
        return until != null && until > world.nowMicros();
    }

    /** Whether messages pass in both directions. */
    public boolean connects(int a, int b) {
        return !isCut(a, b) && !isCut(b, a);
    }

    /** From now on no late message crosses a cut, and a connection needs both directions to open, as with TCP. */
    void useHardCuts() {
        hasHardCuts = true;
    }

    boolean isSevered(int a, int b) {
        return hasHardCuts && !connects(a, b);
    }

    /** Sets the delay that every message between two nodes has in addition. It outlasts {@link #heal}. */
    public void setDistance(int a, int b, long micros) {
        distanceMicros.put(link(a, b), micros);
        distanceMicros.put(link(b, a), micros);
    }

    long distanceMicros(int a, int b) {
        return distanceMicros.isEmpty() ? 0 : distanceMicros.getOrDefault(link(a, b), 0L);
    }

    /** Drops the traffic of connections to the node, but not of those that it opens. */
    public void closeListener(int node, long forMs) {
        closedUntilMicros.merge(node, world.nowMicros() + forMs * 1000, Math::max);
    }

    boolean isListenerClosed(int node) {
        return closedUntilMicros.getOrDefault(node, 0L) > world.nowMicros();
    }

    public void setLoss(double chance) {
        lossChance = chance;
    }

    /** Sets the loss rate between a broker and the voters. Other brokers get a lower rate. */
    public void setControlLoss(int node, double chance) {
        controlLossNode = node;
        controlLossChance = chance;
    }

    public void setDuplicates(double chance) {
        duplicateChance = chance;
    }

    public void setReordering(double chance) {
        reorderChance = chance;
    }

    public void setExtraDelay(long micros) {
        extraDelayMicros = micros;
    }

    public void setLateCommands(double chance) {
        lateCommandChance = chance;
    }

    /** Whether a command is delayed so that its sender times out before the controller handles it. */
    boolean isCommandLate() {
        return lateCommandChance > 0 && prng.chance(lateCommandChance);
    }

    /** Sets the maximum delay of a broker's metadata updates; 0 for none. */
    public void setImageDelay(int node, long micros) {
        imageDelayMicros.put(node, micros);
    }

    /** Draws the delay of a broker's next metadata update. */
    long imageDelayMicros(int node) {
        long most = imageDelayMicros.getOrDefault(node, 0L);
        return most == 0 ? 0 : prng.between(most / 2, most);
    }

    public void heal() {
        cutUntilMicros.clear();
        closedUntilMicros.clear();
        lossChance = 0;
        controlLossChance = 0;
        duplicateChance = 0;
        reorderChance = 0;
        lateCommandChance = 0;
        extraDelayMicros = 0;
        imageDelayMicros.clear();
    }

    boolean loses(int from, int to) {
        double chance = Math.max(lossChance, controlLossChance(from, to));
        return isCut(from, to) || (chance > 0 && prng.chance(chance));
    }

    private double controlLossChance(int from, int to) {
        int voter = Math.max(from, to);
        if (voter < FIRST_VOTER || voter >= FIRST_CLIENT) {
            return 0;
        }
        return Math.min(from, to) == controlLossNode ? controlLossChance : controlLossChance / CONTROL_LOSS_FACTOR;
    }

    boolean duplicates() {
        return duplicateChance > 0 && prng.chance(duplicateChance);
    }

    boolean reorders() {
        return reorderChance > 0 && prng.chance(reorderChance);
    }

    long delayMicros() {
        long delay = prng.between(50, 2_000);
        if (extraDelayMicros > 0) {
            delay += prng.between(0, extraDelayMicros);
        }
        return delay;
    }

    /** Delivers a message that its sender has abandoned to the process running on the node at that time. */
    void deliverLate(int node, Consumer<SimProcess> delivery) {
        world.reached("message arrives after its connection broke");
        deliverAfter(prng.between(50_000, prng.chance(0.5) ? 500_000 : 6_000_000), node, delivery);
    }

    /** Delivers a message after a delay to the process running on the node at that time. */
    public void deliverAfter(long micros, int node, Consumer<SimProcess> delivery) {
        world.after(micros, null, World.MESSAGE, () -> {
            SimProcess now = process(node);
            if (now != null) {
                world.after(0, now, World.MESSAGE, () -> delivery.accept(now));
            }
        });
    }

    void opened(SimConnection connection) {
        connections.add(connection);
    }

    void closed(SimConnection connection) {
        connections.remove(connection);
    }

    /** Breaks a dead process's connections: quickly if its machine is still up, otherwise after the peers' timeouts. */
    void onDeath(int node, boolean machineRuns) {
        for (SimConnection connection : List.copyOf(connections)) {
            if (connection.touches(node)) {
                connection.breakAfter(machineRuns ? prng.between(200, 4_000) : prng.between(500_000, 2_500_000));
            }
        }
    }

    private static long link(int from, int to) {
        return ((long) from << 32) | to;
    }
}
