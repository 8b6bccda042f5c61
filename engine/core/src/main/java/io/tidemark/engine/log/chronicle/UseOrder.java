// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the least recently used of items that record their own uses, so that a use takes no lock. An item moves to its true
 * place only when it reaches the front. Not thread-safe.
 */
final class UseOrder<T> {
    private record Place<T>(long lastUse, long number, T item) {}

    private final ToLongFunction<T> lastUse;
    private final Map<T, Place<T>> places = new HashMap<>();
    private final TreeSet<Place<T>> order =
            new TreeSet<>(Comparator.<Place<T>>comparingLong(Place::lastUse).thenComparingLong(Place::number));
    private long numbers;

    UseOrder(ToLongFunction<T> lastUse) {
        this.lastUse = lastUse;
    }

    void add(T item) {
        remove(item);
        Place<T> place = new Place<>(lastUse.applyAsLong(item), numbers++, item);
        places.put(item, place);
        order.add(place);
    }

    void remove(T item) {
        Place<T> place = places.remove(item);
        if (place != null) {
            order.remove(place);
        }
    }

    /** Removes the least recently used item and returns it; null if there is none. */
    @Nullable
    T takeOldest() {
        while (!order.isEmpty()) {
            Place<T> first = order.first();
            if (lastUse.applyAsLong(first.item) <= first.lastUse) {
                remove(first.item);
                return first.item;
            }
            add(first.item);
        }
        return null;
    }

    int size() {
        return places.size();
    }
}
