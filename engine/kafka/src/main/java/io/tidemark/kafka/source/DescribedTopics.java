// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.mirror.source.SourceException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Describes all topics of a Kafka cluster. That takes two requests, between which any topic can be deleted. */
final class DescribedTopics {
    private static final int ATTEMPTS = 3;

    /** Gives a broker that lags some time to catch up. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private DescribedTopics() {}

    /**
     * Returns the topics in order of their names. One is left out only if a listing lacks it, since a broker that lags can also
     * call a topic unknown.
     *
     * @param describe returns a result for each name, which throws a {@link SourceException} if it has failed
     */
    static Collection<TopicDescription> read(
            Supplier<Set<String>> list, Function<List<String>, Map<String, Supplier<TopicDescription>>> describe) {
        Map<String, TopicDescription> found = new TreeMap<>();
        for (int attempt = 1; ; attempt++) {
            List<String> names =
                    list.get().stream().filter(name -> !found.containsKey(name)).toList();
            for (var result : describe.apply(names).entrySet()) {
                try {
                    found.put(result.getKey(), result.getValue().get());
                } catch (SourceException failure) {
                    if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
                        throw failure;
                    }
                    if (attempt == ATTEMPTS) {
                        throw new SourceException(
                                "Kafka lists topic " + result.getKey()
                                        + " but cannot describe it; one of its brokers may lag, so retry",
                                failure.getCause());
                    }
                }
            }
            if (found.keySet().containsAll(names)) {
                return found.values();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
