// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.v1.DeltaRecord;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ImageFeedTest {
    private final ImageFeed feed = new ImageFeed(Integer.MAX_VALUE);

    @Test
    void remembersTheChangesAfterAnIndex() {
        publish(3);
        publish(5);
        publish(6);

        assertThat(feed.since(5)).extracting(FeedStep::toIndex).containsExactly(6L);
        assertThat(feed.since(3)).extracting(FeedStep::toIndex).containsExactly(5L, 6L);
        assertThat(feed.since(4)).extracting(FeedStep::toIndex).containsExactly(5L, 6L);
        assertThat(feed.since(6)).isEmpty();
        assertThat(feed.since(99)).isEmpty();
    }

    @Test
    void onlyTheWholeImageHelpsAFollowerThatHasNothingOrIsTooFarBehind() {
        feed.reset(imageAt(100));
        publish(101);

        assertThat(feed.since(-1)).isNull();
        assertThat(feed.since(99)).isNull();
        assertThat(feed.since(100)).hasSize(1);
    }

    @Test
    void forgetsOldChangesInsteadOfGrowing() {
        for (int index = 0; index < 10_000; index++) {
            publish(index);
        }
        assertThat(feed.since(100)).isNull();
        assertThat(feed.since(9_000)).hasSize(999);
    }

    @Test
    void remembersFewerChangesWhenTheyAreLarge() {
        for (int index = 0; index < 20; index++) {
            feed.publish(imageAt(index), ofOneMib(index));
        }

        assertThat(feed.since(3)).isNull();
        assertThat(feed.since(18)).hasSize(1);
    }

    @Test
    void aChangeIsTheSameAfterItsObjectsWereCollected() {
        ClusterDelta delta = ofOneMib(1);
        FeedStep step = new FeedStep(delta);
        WeakReference<DeltaRecord> first = new WeakReference<>(step.encoded());

        System.gc();

        assertThat(first.get()).isNull();
        assertThat(step.encoded()).isEqualTo(MetadataCodec.toProto(delta));
    }

    @Test
    void wakesItsFollowersOnEveryChange() {
        AtomicInteger wakes = new AtomicInteger();
        Runnable waker = wakes::incrementAndGet;
        feed.addWaker(waker);
        publish(1);
        feed.reset(imageAt(7));
        feed.removeWaker(waker);
        publish(8);
        assertThat(wakes).hasValue(2);
    }

    private void publish(long index) {
        ClusterDelta delta = ClusterDelta.empty(feed.image().index(), index);
        feed.publish(ClusterImages.apply(feed.image(), delta), delta);
    }

    private static ClusterDelta ofOneMib(long index) {
        return new ClusterDelta(
                index - 1,
                index,
                List.of(),
                new TreeSet<>(),
                List.of(),
                new TreeMap<>(),
                new TreeSet<>(),
                new TreeMap<UUID, Map<String, @Nullable String>>(),
                Map.of("key", "v".repeat(1 << 20)),
                null,
                null,
                null,
                TableChanges.NONE);
    }

    private static ClusterImage imageAt(long index) {
        return ClusterImages.apply(ClusterImage.EMPTY, ClusterDelta.empty(-1, index));
    }
}
