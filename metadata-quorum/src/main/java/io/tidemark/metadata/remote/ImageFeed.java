// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A quorum node's image and the changes that led to it lately, for followers to catch up with. Written by the one thread
 * that applies the metadata log, read by any. Wakers run on the writing thread after every change, and must not block.
 */
public final class ImageFeed {
    private static final int STEPS_MAX = 4096;
    private static final long BYTES_MAX =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

    private final ArrayDeque<FeedStep> steps = new ArrayDeque<>();
    private final List<Runnable> wakers = new CopyOnWriteArrayList<>();
    private volatile ClusterImage image = ClusterImage.EMPTY;
    private final int stepsMax;
    private long bytes;

    /** Retains no more than this number of changes, nor more than 4,096. */
    public ImageFeed(int stepsMax) {
        this.stepsMax = Math.min(STEPS_MAX, stepsMax);
    }

    /** The latest image. */
    public ClusterImage image() {
        return image;
    }

    /** The image moved by one change. */
    public void publish(ClusterImage after, ClusterDelta delta) {
        FeedStep step = new FeedStep(delta);
        synchronized (this) {
            steps.addLast(step);
            bytes += step.heapBytes();
            while (steps.size() > stepsMax || (bytes > BYTES_MAX && steps.size() > 1)) {
                bytes -= steps.removeFirst().heapBytes();
            }
            image = after;
        }
        wake();
    }

    /** The image was replaced as a whole: the changes that lead to it are not known. */
    public void reset(ClusterImage replaced) {
        synchronized (this) {
            steps.clear();
            bytes = 0;
            image = replaced;
        }
        wake();
    }

    /** Notifies every waker that the image may have changed. */
    public void wake() {
        wakers.forEach(Runnable::run);
    }

    /** Adds a callback that runs after every change, on the writing thread. */
    public void addWaker(Runnable waker) {
        wakers.add(waker);
    }

    /** Takes one back. */
    public void removeWaker(Runnable waker) {
        wakers.remove(waker);
    }

    /**
     * The changes after an index, oldest first; empty when there are none; null when they are not remembered and only the
     * whole image can help.
     */
    synchronized @Nullable List<FeedStep> since(long index) {
        if (index >= image.index()) {
            return List.of();
        }
        List<FeedStep> after = new ArrayList<>();
        Iterator<FeedStep> newestFirst = steps.descendingIterator();
        while (newestFirst.hasNext()) {
            FeedStep step = newestFirst.next();
            if (step.toIndex() <= index) {
                break;
            }
            after.add(step);
            if (step.fromIndex() <= index && index >= 0) {
                Collections.reverse(after);
                return after;
            }
        }
        return null;
    }
}
