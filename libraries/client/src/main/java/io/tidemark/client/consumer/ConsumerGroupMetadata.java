// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import java.util.Optional;

/**
 * A snapshot of a consumer's group membership.
 *
 * @param groupId group id
 * @param generationId the member epoch (KIP-848), or {@link #NO_GENERATION}
 * @param memberId the member id, which changes on every rejoin; empty if not subscribed
 * @param groupInstanceId the static member id, if any
 */
public record ConsumerGroupMetadata(
        String groupId, int generationId, String memberId, Optional<String> groupInstanceId) {
    /** The generation of a consumer that has not joined. */
    public static final int NO_GENERATION = -1;
}
