// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** The times to which one cause may make a restore inexact. Beyond 16 windows, the two nearest are joined. */
public final class DoubtfulTimes {
    static final int WINDOWS_MAX = 16;
    private static final long OPEN = Long.MAX_VALUE;

    private List<Window> windows;

    public DoubtfulTimes(List<Window> windows) {
        this.windows = windows;
    }

    /** Oldest first. */
    public List<Window> toList() {
        return windows;
    }

    public void add(Window window) {
        List<Window> all = new ArrayList<>(windows);
        all.add(window);
        all.sort(Comparator.comparingLong(Window::firstMs));
        while (all.size() > 1) {
            int later = IntStream.range(1, all.size())
                    .boxed()
                    .min(Comparator.comparingLong(i -> distanceMs(all, i)))
                    .orElseThrow();
            if (all.size() <= WINDOWS_MAX && distanceMs(all, later) > 1) {
                break;
            }
            long lastMs = all.remove(later).lastMs();
            Window earlier = all.get(later - 1);
            all.set(later - 1, new Window(earlier.firstMs(), Math.max(earlier.lastMs(), lastMs)));
        }
        windows = List.copyOf(all);
    }

    /** Adds all times from this one on, until {@link #close}. */
    public void open(long firstMs) {
        add(new Window(firstMs, OPEN));
    }

    public void close(long lastMs) {
        windows = windows.stream()
                .map(window -> window.lastMs() == OPEN ? new Window(window.firstMs(), lastMs) : window)
                .toList();
    }

    private static long distanceMs(List<Window> sorted, int later) {
        return sorted.get(later).firstMs() - sorted.get(later - 1).lastMs();
    }
}
