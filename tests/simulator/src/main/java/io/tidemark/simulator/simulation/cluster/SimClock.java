// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.runtime.Clock;

/** A machine's clocks: the monotonic one starts anywhere and runs at a rate of its own, the wall clock jumps. */
public final class SimClock implements Clock {
    static final long WALL_START_MS = 1_700_000_000_000L;
    private static final long MILLION = 1_000_000;

    private final World world;
    private final long startMs;
    private final long ratePerMillion;
    private long wallJumpMs;
    private long highestJumpMs;

    SimClock(World world, long startMs, long ratePerMillion) {
        this.world = world;
        this.startMs = startMs;
        this.ratePerMillion = ratePerMillion;
    }

    @Override
    public long monotonicMs() {
        return startMs + world.nowMicros() / 1000 * ratePerMillion / MILLION;
    }

    @Override
    public long wallMs() {
        return WALL_START_MS + world.nowMs() + wallJumpMs;
    }

    public void jump(long jumpMs) {
        wallJumpMs += jumpMs;
        highestJumpMs = Math.max(highestJumpMs, wallJumpMs);
    }

    /** The wall time that this clock would show if it had stayed as far ahead as it ever was. */
    public long highestWallMs() {
        return wallMs() - wallJumpMs + highestJumpMs;
    }
}
