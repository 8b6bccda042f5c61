// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** An event that affects all histories of a batch. Each of them then takes a few steps. */
record Act(Event event, Side side) {
    /** What happens to the side. A cluster that was down is started first. */
    enum Event {
        NONE,
        /** Killed while switches are in progress, and started again. */
        CRASH,
        /** Killed while switches are in progress, and down until the next act. */
        OUTAGE,
        /** Its disk is copied. The next act puts the copy back. */
        SNAPSHOT,
        ROLLBACK,
        /** The other side is down until the next act, so the logs grow again before a link can compare them. */
        UNSEEN_ROLLBACK
    }

    /** The acts of a batch. Only the west is disturbed if the east is Kafka. */
    static List<Act> schedule(long batch, boolean kafka) {
        SplittableRandom random = new SplittableRandom(~batch);
        List<Act> acts = new ArrayList<>(List.of(new Act(Event.NONE, Side.EAST)));
        while (acts.size() < 3) {
            Side side = kafka || random.nextBoolean() ? Side.WEST : Side.EAST;
            switch (random.nextInt(3)) {
                case 0 -> acts.add(new Act(Event.CRASH, side));
                case 1 -> acts.add(new Act(Event.OUTAGE, side));
                default -> {
                    acts.add(new Act(Event.SNAPSHOT, side));
                    acts.add(new Act(kafka || random.nextBoolean() ? Event.ROLLBACK : Event.UNSEEN_ROLLBACK, side));
                }
            }
        }
        acts.add(new Act(Event.NONE, Side.EAST));
        return acts;
    }

    @Override
    public String toString() {
        return event == Event.NONE ? "both clusters run" : event + " of " + side;
    }
}
