// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.time.Duration;
import java.util.function.Consumer;

/** A consumer under load. One thread. */
public interface LoadConsumer extends AutoCloseable {
    /**
     * Passes on the values of new records, in order within each partition. Returns if none arrives within
     * {@code limit}.
     */
    void poll(Duration limit, Consumer<byte[]> values);

    @Override
    void close();
}
