// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UseOrderTest {
    private final Map<Integer, Long> uses = new HashMap<>();
    private int lookUps;
    private final UseOrder<Integer> order = new UseOrder<>(item -> {
        lookUps++;
        return requireNonNull(uses.get(item));
    });

    @Test
    void takesTheLeastRecentlyUsedItemWhateverWasUsedMeanwhile() {
        Random random = new Random(7);
        for (long now = 0; now < 5_000; now++) {
            int item = random.nextInt(40);
            int step = random.nextInt(8);
            if (step == 0) {
                uses.remove(item);
                order.remove(item);
            } else if (step == 1) {
                Integer oldest = uses.keySet().stream()
                        .min(Comparator.comparing(each -> requireNonNull(uses.get(each))))
                        .orElse(null);
                assertThat(order.takeOldest()).isEqualTo(oldest);
                uses.remove(oldest);
            } else if (uses.put(item, now) == null) {
                order.add(item);
            }
            assertThat(order.size()).isEqualTo(uses.size());
        }
    }

    @Test
    void doesNotLookAtTheOtherItemsToFindIt() {
        for (int item = 0; item < 1_000; item++) {
            uses.put(item, (long) item);
            order.add(item);
        }
        lookUps = 0;

        assertThat(order.takeOldest()).isZero();
        assertThat(lookUps).isOne();
    }
}
