// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.ShareTotals;
import io.tidemark.metadata.image.PartitionKey;

/**
 * One share group in one partition that this broker leads. A leader forgets a group that has not fetched for a minute.
 *
 * @param acquired the records that members hold
 * @param deadLetterProblem why dead letters are waiting; empty if the last ones were written
 */
public record ShareSample(
        String groupId,
        PartitionKey key,
        long startOffset,
        int acquired,
        int awaitingDeadLetters,
        ShareTotals totals,
        String deadLetterProblem) {}
