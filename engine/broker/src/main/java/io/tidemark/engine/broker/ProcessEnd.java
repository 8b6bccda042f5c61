// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.runtime.FatalListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prints the cause and halts the process without shutdown hooks, because its state can no longer be trusted. */
final class ProcessEnd implements FatalListener {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessEnd.class);

    @Override
    public void onFatal(String reason, @Nullable Throwable cause) {
        LOG.error("Exiting after a fatal error: {}", reason, cause);
        Runtime.getRuntime().halt(1);
    }
}
