// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The points in time from {@code firstMs} to {@code lastMs}, both included. Empty if the last is before the first. */
public record Window(long firstMs, long lastMs) {
    public boolean contains(long timeMs) {
        return firstMs <= timeMs && timeMs <= lastMs;
    }

    /** Sorts windows, drops empty ones, and joins those that touch. */
    static List<Window> union(List<Window> windows) {
        List<Window> sorted = windows.stream()
                .filter(each -> each.firstMs <= each.lastMs)
                .sorted(Comparator.comparingLong(Window::firstMs))
                .toList();
        List<Window> joined = new ArrayList<>();
        for (Window next : sorted) {
            int last = joined.size() - 1;
            if (last >= 0 && next.firstMs - 1 <= joined.get(last).lastMs) {
                joined.set(last, new Window(joined.get(last).firstMs, Math.max(joined.get(last).lastMs, next.lastMs)));
            } else {
                joined.add(next);
            }
        }
        return joined;
    }

    /** The times of the windows that are in none of the removed ones, oldest first. */
    public static List<Window> subtract(List<Window> windows, List<Window> removed) {
        List<Window> holes = union(removed);
        List<Window> rest = new ArrayList<>();
        int end = 0;
        for (Window window : union(windows)) {
            while (end < holes.size() && holes.get(end).firstMs <= window.lastMs) {
                end++;
            }
            long lastMs = window.lastMs;
            for (int i = end - 1; i >= 0 && holes.get(i).lastMs >= window.firstMs; i--) {
                Window hole = holes.get(i);
                if (hole.lastMs < lastMs) {
                    rest.add(new Window(hole.lastMs + 1, lastMs));
                }
                lastMs = hole.firstMs - 1;
            }
            rest.add(new Window(window.firstMs, lastMs));
        }
        return union(rest);
    }
}
