// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import java.util.UUID;

/** A partition of the source cluster. */
public record SourcePartition(String topic, UUID topicId, int partition) {
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
