// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.history.SendOperation;
import java.util.ArrayList;
import java.util.List;

/**
 * The periods in which a loaded cluster had no fault: from some time after its recovery until the next fault or the end
 * of the load. The delay lets clients finish the requests that the fault held up.
 */
final class CalmPeriods {
    private static final long MARGIN_NANOS = 3_000_000_000L;

    private CalmPeriods() {}

    /**
     * A time.
     *
     * @param fromNanos its beginning, on the history's clock
     * @param toNanos its end
     */
    record Period(long fromNanos, long toNanos) {
        /** How much of a time lies in it. */
        long shareNanos(long beginNanos, long endNanos) {
            return Math.max(0, Math.min(toNanos, endNanos) - Math.max(fromNanos, beginNanos));
        }
    }

    /** Those of a run, in order. */
    static List<Period> of(RunRecord run) {
        List<Period> periods = new ArrayList<>();
        long wholeNanos = run.history().sends().stream()
                .filter(send -> send.outcome() == Outcome.OK)
                .mapToLong(SendOperation::completedNanos)
                .min()
                .orElse(-1);
        for (FaultRecord fault : run.faults()) {
            add(periods, wholeNanos, fault.startNanos());
            wholeNanos = fault.wholeNanos();
        }
        add(periods, wholeNanos, run.conditions().loadEndNanos());
        return periods;
    }

    private static void add(List<Period> periods, long wholeNanos, long endNanos) {
        long fromNanos = wholeNanos + MARGIN_NANOS;
        if (wholeNanos >= 0 && fromNanos < endNanos) {
            periods.add(new Period(fromNanos, endNanos));
        }
    }
}
