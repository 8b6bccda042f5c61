// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The virtual clock, the queue of scheduled events, and a hash of the events so far. */
public final class World {
    /** Kinds of events, for the trace. */
    public static final int TICK = 1;

    static final int MESSAGE = 2;
    public static final int TASK = 3;
    static final int ROUND = 4;
    public static final int CLIENT = 5;
    static final int QUORUM = 6;
    public static final int FAULT = 7;

    private static final long HASH_PRIME = 0x100000001B3L;
    private static final int LINES_KEPT = Integer.getInteger("simulation.trace.lines", 400);

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final Map<String, Long> coverage = new HashMap<>();
    private final java.util.ArrayDeque<String> lines = new java.util.ArrayDeque<>();
    private final Prng prng;
    private final boolean verbose;
    private long nowMicros;
    private long planned;
    private long steps;
    private long hash = 0xCBF29CE484222325L;
    private @Nullable Breach violation;

    /** The first invariant that did not hold, and when. */
    public record Breach(String invariant, String detail, long atMs, long step) {}

    public World(Prng prng, boolean verbose) {
        this.prng = prng;
        this.verbose = verbose;
    }

    public Prng prng() {
        return prng;
    }

    public long nowMicros() {
        return nowMicros;
    }

    public long nowMs() {
        return nowMicros / 1000;
    }

    public long steps() {
        return steps;
    }

    public long hash() {
        return hash;
    }

    public SortedMap<String, Long> coverage() {
        return new TreeMap<>(coverage);
    }

    /** Counts a hit of a coverage point. */
    public void reached(String what) {
        coverage.merge(what, 1L, Long::sum);
    }

    /** Adds a line to the trace that is printed with a violation. */
    public void say(String line) {
        if (verbose) {
            if (lines.size() >= LINES_KEPT) {
                lines.removeFirst();
            }
            lines.addLast(nowMicros / 1000 + "." + String.format(Locale.ROOT, "%03d", nowMicros % 1000) + " " + line);
        }
    }

    public boolean isVerbose() {
        return verbose;
    }

    public java.util.List<String> lines() {
        return java.util.List.copyOf(lines);
    }

    /** Mixes a value into the trace. */
    public void trace(long value) {
        hash = (hash ^ value) * HASH_PRIME;
        hash ^= hash >>> 29;
    }

    /** Ends the run: the invariant does not hold. */
    public void violated(String invariant, String detail) {
        if (violation == null) {
            violation = new Breach(invariant, detail, nowMs(), steps);
            say("VIOLATION of " + invariant + ": " + detail);
        }
    }

    public @Nullable Breach violation() {
        return violation;
    }

    public void after(long delayMicros, @Nullable SimProcess process, int kind, Runnable action) {
        queue.add(new Event(nowMicros + delayMicros, planned++, process, kind, action));
    }

    /** Runs the events scheduled up to the given time, and stops early if an invariant is violated. */
    public void runUntil(long untilMicros) {
        while (violation == null) {
            Event next = queue.peek();
            if (next == null || next.atMicros > untilMicros) {
                nowMicros = Math.max(nowMicros, untilMicros);
                return;
            }
            queue.poll();
            nowMicros = next.atMicros;
            happen(next);
        }
    }

    private void happen(Event event) {
        SimProcess process = event.process;
        if (process != null && !process.isAlive()) {
            return;
        }
        if (process != null && process.isPaused()) {
            process.hold(event);
            return;
        }
        steps++;
        trace(event.atMicros * 31 + event.kind * 7L + (process == null ? -1 : process.node()));
        event.action.run();
        if (process != null && process.isAlive()) {
            process.afterEvent();
        }
    }
}
