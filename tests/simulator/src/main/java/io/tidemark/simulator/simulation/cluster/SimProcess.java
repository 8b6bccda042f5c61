// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.ArrayDeque;

/**
 * One incarnation of a process. Its events are dropped once it is dead and deferred while it is paused. For a while after a
 * pause, each timer and thread is delayed independently, so messages that arrived during the pause may be handled before
 * any of them runs.
 */
public class SimProcess {
    private static final long SLOW_MICROS = 100_000;

    private final World world;
    private final int node;
    private final Prng prng;
    private final ArrayDeque<Event> held = new ArrayDeque<>();
    private boolean alive = true;
    private boolean paused;
    private long slowUntilMicros;

    public SimProcess(World world, int node) {
        this.world = world;
        this.node = node;
        this.prng = world.prng().fork("slow threads" + node);
    }

    public World world() {
        return world;
    }

    public int node() {
        return node;
    }

    public boolean isAlive() {
        return alive;
    }

    public boolean isPaused() {
        return paused;
    }

    void die() {
        alive = false;
        held.clear();
    }

    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
        slowUntilMicros = world.nowMicros() + SLOW_MICROS;
        while (!held.isEmpty()) {
            Event event = held.removeFirst();
            world.after(event.kind == World.TICK ? slowMicros() : 0, this, event.kind, event.action);
        }
    }

    /** Draws the extra delay of a thread's next task, which is 0 except shortly after a pause. */
    long slowMicros() {
        return world.nowMicros() < slowUntilMicros ? prng.between(0, SLOW_MICROS) : 0;
    }

    void hold(Event event) {
        held.addLast(event);
    }

    /** Called after each event of this process. */
    void afterEvent() {
        // Most processes have no follow-up work.
    }
}
