// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Merges a timeline's oldest gaps, and splits them again with their {@link Interlude}s. */
public final class MergedGaps {
    private MergedGaps() {}

    public static boolean existIn(Timeline timeline) {
        return timeline.gaps().stream().anyMatch(gap -> gap.merged() != null);
    }

    /**
     * Merges gaps until at most {@code gapsMax} remain, or no more can be merged. The newest gap, an open one and those of
     * lost records stay as they are.
     *
     * @param keptTimesMs times that must be restorable without reading an interlude
     * @param interludes receives them in the order of their offsets, possibly more than once
     */
    public static Timeline merge(
            Timeline timeline, int gapsMax, List<Long> keptTimesMs, Consumer<Interlude> interludes) {
        List<Gap> all = timeline.gaps();
        List<Gap> gaps = new ArrayList<>();
        int excess = all.size() - gapsMax;
        for (int i = 0; i < all.size(); i++) {
            Gap later = all.get(i);
            int previous = excess > 0 && i < all.size() - 1 && canMerge(later) ? lastLike(later, gaps) : -1;
            if (previous < 0) {
                gaps.add(later);
                continue;
            }
            Gap earlier = gaps.get(previous);
            Interlude between = Interlude.between(timeline.id(), earlier, later);
            // The interlude before a merged gap was passed on before that gap took in its successor.
            if (later.merged() == null) {
                interludes.accept(between);
            }
            if (keptTimesMs.stream().anyMatch(between.times()::contains)) {
                gaps.add(later);
            } else {
                gaps.set(previous, union(earlier, later));
                excess--;
            }
        }
        return withGaps(timeline, gaps);
    }

    /** Splits the merged gaps at some of the timeline's interludes, in any order. */
    public static Timeline split(Timeline timeline, List<Interlude> interludes) {
        List<Interlude> sorted = interludes.stream()
                .sorted(Comparator.comparingLong(Interlude::endOffset))
                .toList();
        List<Gap> gaps = new ArrayList<>();
        for (Gap gap : timeline.gaps()) {
            Gap rest = gap;
            for (Interlude next : sorted) {
                if (next.splits(gap) && next.endOffset() > rest.startOffset()) {
                    Window before =
                            new Window(rest.affected().firstMs(), next.times().firstMs() - 1);
                    Window after =
                            new Window(next.times().lastMs() + 1, gap.affected().lastMs());
                    gaps.add(new Gap(gap.cause(), rest.startOffset(), next.startOffset(), before));
                    rest = new Gap(gap.cause(), next.endOffset(), gap.endOffset(), after);
                }
            }
            gaps.add(rest);
        }
        gaps.sort(Comparator.comparingLong(Gap::startOffset));
        return withGaps(timeline, gaps);
    }

    public static Timeline withGaps(Timeline timeline, List<Gap> gaps) {
        return new Timeline(
                timeline.id(),
                timeline.topicId(),
                timeline.partition(),
                timeline.fromMs(),
                timeline.firstArrivalMs(),
                timeline.startOffset(),
                timeline.endOffset(),
                timeline.approximateEndOffset(),
                timeline.completeUntilMs(),
                gaps,
                timeline.resume());
    }

    private static boolean canMerge(Gap gap) {
        return gap.lost() == null && gap.affected().lastMs() != Long.MAX_VALUE;
    }

    private static int lastLike(Gap gap, List<Gap> gaps) {
        int position = gaps.size() - 1;
        while (position >= 0
                && !(canMerge(gaps.get(position)) && gaps.get(position).cause() == gap.cause())) {
            position--;
        }
        return position;
    }

    private static Gap union(Gap earlier, Gap later) {
        return new Gap(
                earlier.cause(),
                earlier.startOffset(),
                Math.max(earlier.endOffset(), later.endOffset()),
                new Window(
                        Math.min(earlier.affected().firstMs(), later.affected().firstMs()),
                        Math.max(earlier.affected().lastMs(), later.affected().lastMs())),
                null,
                true);
    }
}
