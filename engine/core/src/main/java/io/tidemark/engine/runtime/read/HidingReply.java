// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.HiddenRecords;

/** The reply to a consumer, who must not get retracted records. */
public interface HidingReply {
    /** As of the broker's image at the time of the read. Any thread may call it. */
    HiddenRecords hidden();

    /** What is hidden from any reply. */
    static HiddenRecords hiddenFrom(Object reply) {
        return reply instanceof HidingReply consumer ? consumer.hidden() : HiddenRecords.NONE;
    }
}
