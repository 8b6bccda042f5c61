// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.LogSpace;
import java.util.concurrent.Executor;

/**
 * The location of a log and the resources it may use.
 *
 * @param topic topic name
 * @param parts what it shares with the other logs of its store
 * @param space where its disk blocks come from
 */
record LogPlace(LogIdentity identity, String topic, SegmentFiles files, StoreParts parts, LogSpace space) {
    LogPlace(LogIdentity identity, String topic, SegmentFiles files, StoreParts parts) {
        this(
                identity,
                topic,
                files,
                parts,
                new LogSpace(parts.space(), parts.volume(), parts.reserve(), parts.background(), topic));
    }

    String name() {
        return topic + "-" + identity.partition();
    }

    Executor background() {
        return parts.background();
    }

    long nowMs() {
        return parts.host().clockMs();
    }
}
