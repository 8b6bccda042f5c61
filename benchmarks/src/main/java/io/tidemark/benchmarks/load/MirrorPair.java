// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A one-node source, a one-node target and whatever mirrors {@link #TOPIC} between them. One thread. */
public interface MirrorPair extends AutoCloseable {
    /** The mirrored topic, under the same name on both sides. */
    TopicSpec TOPIC = new TopicSpec("load", 6);

    /** Starts all processes, and returns when the target has the topic. */
    void start() throws IOException, InterruptedException;

    /** A producer for the source; the caller closes it. */
    LoadProducer producer(ProducerSettings settings);

    /** Stops or continues copying, without losing the compiled code of the process that copies. */
    void setPaused(boolean paused) throws IOException, InterruptedException;

    /** Sets the round trip time of all connections to the source. */
    void setRoundTrip(Duration roundTrip);

    /** The source's high watermarks, by partition. */
    List<Long> sourceEnds();

    /** The target's high watermarks, by partition. */
    List<Long> targetEnds();

    /** The brokers of both sides, and the mirror if it is a separate process. */
    List<ProcessHandle> processes();

    /** The worst recovery point that the system itself reports; empty if it reports none. */
    default OptionalLong reportedRecoveryPointMs() {
        return OptionalLong.empty();
    }

    /** Kills the source, and measures from the failover command until every partition has acknowledged a write; empty without such a command. */
    default Optional<Duration> failOver(int partitions) throws InterruptedException {
        return Optional.empty();
    }

    @Override
    void close();
}
