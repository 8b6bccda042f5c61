// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

/** A {@link ShareConsumer}'s verdict on a record. */
public enum Acknowledgement {
    /** The record was processed, and is not delivered again. */
    ACCEPT,
    /** The record is delivered again, to any member, unless it has reached {@code share.delivery.count.limit}. */
    RELEASE,
    /** The record cannot be processed, and is not delivered again. It goes to a dead-letter topic, unless the group has opted out. */
    REJECT,
    /** The consumer needs more time. The record's lock starts again, and it still needs one of the other verdicts. */
    RENEW
}
