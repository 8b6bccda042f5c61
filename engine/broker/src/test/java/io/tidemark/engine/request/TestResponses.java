// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.PinnedBatches;
import java.util.Map;

/** Responses for tests of the transport that control the log themselves. */
public final class TestResponses {
    private TestResponses() {}

    /** A response of one partition, which closes the batches. */
    public static LentResponse<?> lending(PinnedBatches batches) {
        return new LentResponse<>("", Map.of(0, batches), Runnable::run);
    }
}
