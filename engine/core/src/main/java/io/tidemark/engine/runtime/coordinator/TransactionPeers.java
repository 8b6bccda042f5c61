// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import java.util.function.Consumer;

/** Carries transaction calls to the {@link TransactionHost#serve} of other brokers. */
@FunctionalInterface
public interface TransactionPeers {
    /**
     * Sends a call without blocking. The call or its result may be lost; the caller has its own timeouts.
     *
     * @param done called at most once, on any thread
     */
    void send(BrokerImage broker, TransactionCall call, Consumer<TransactionResult> done);
}
