// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import io.tidemark.metadata.image.BrokerImage;
import java.util.concurrent.CompletableFuture;

/** Checks that another broker responds at its advertised address. */
@FunctionalInterface
public interface PeerProbe {
    /** Sends one probe without blocking. The result is true on a response, false on a failure or a timeout. */
    CompletableFuture<Boolean> probe(BrokerImage peer);

    /** Whether the peer's process is known to have ended. Does not block, so a later call may know more. */
    default boolean hasExited(BrokerImage peer) {
        return false;
    }

    /** Whether the peer has just responded to one of the probes that {@link #hasExited} sends. Does not block. */
    default boolean responds(BrokerImage peer) {
        return false;
    }
}
