// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.internal.log;

import io.tidemark.engine.log.chronicle.internal.files.LogIdentity;
import io.tidemark.engine.log.chronicle.internal.files.SegmentFiles;
import io.tidemark.engine.log.chronicle.internal.space.LogSpace;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The location of a log and the resources it may use.
 *
 * @param topic topic name
 * @param parts what it shares with the other logs of its store
 * @param space where its disk blocks come from
 */
public record LogPlace(LogIdentity identity, String topic, SegmentFiles files, StoreParts parts, LogSpace space) {
    public LogPlace(LogIdentity identity, String topic, SegmentFiles files, StoreParts parts) {
        this(identity, topic, files, parts, new LogSpace(parts, topic));
    }

    public String name() {
        return topic + "-" + identity.partition();
    }

    public Executor background() {
        return parts.background();
    }

    public LongSupplier clockMs() {
        return parts.clockMs();
    }
}
