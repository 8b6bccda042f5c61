// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;

/** Makes every tick of a test check that a host which sleeps until {@link GroupCoordinator#nextTickMs} misses nothing. */
final class CheckedTicks {
    private CheckedTicks() {}

    static void tick(GroupCoordinator coordinator, GroupTime time, Consumer<GroupEffect> out) {
        long dueMs = coordinator.nextTickMs();
        if (dueMs > time.nowMs()) {
            coordinator.onTick(time, effect -> {
                throw new AssertionError(effect + " at " + time + ", before the announced " + dueMs);
            });
            assertThat(coordinator.nextTickMs()).isEqualTo(dueMs);
        } else {
            coordinator.onTick(time, out);
        }
    }
}
