// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Parked fetches: at most one per follower, and any number of consumers in order of arrival. */
final class PendingFetches {
    private final Map<Integer, FetchInput.Follower> followers = new TreeMap<>();
    private final Map<Long, FetchInput.Consumer> consumers = new LinkedHashMap<>();

    int size() {
        return followers.size() + consumers.size();
    }

    void park(FetchInput.Follower fetch) {
        followers.put(fetch.replica().brokerId(), fetch);
    }

    void park(FetchInput.Consumer fetch) {
        consumers.put(fetch.replyToken(), fetch);
    }

    /** Takes out the fetch that a follower has parked; null when there is none. */
    FetchInput.@Nullable Follower takeOf(int replica) {
        return followers.remove(replica);
    }

    boolean hasConsumer(Predicate<FetchInput.Consumer> condition) {
        return !consumers.isEmpty() && consumers.values().stream().anyMatch(condition);
    }

    boolean hasFollower(Predicate<FetchInput.Follower> condition) {
        return followers.values().stream().anyMatch(condition);
    }

    void takeFollowers(Predicate<FetchInput.Follower> condition, Consumer<FetchInput.Follower> receiver) {
        take(followers.values().iterator(), condition, receiver);
    }

    void takeConsumers(Predicate<FetchInput.Consumer> condition, Consumer<FetchInput.Consumer> receiver) {
        if (!consumers.isEmpty()) {
            take(consumers.values().iterator(), condition, receiver);
        }
    }

    /** Drops the fetch of a caller that has gone. */
    void cancel(long replyToken) {
        takeFollowers(fetch -> fetch.replyToken() == replyToken, fetch -> {});
        consumers.remove(replyToken);
    }

    private static <F> void take(Iterator<F> all, Predicate<F> condition, Consumer<F> receiver) {
        while (all.hasNext()) {
            F fetch = all.next();
            if (condition.test(fetch)) {
                all.remove();
                receiver.accept(fetch);
            }
        }
    }
}
