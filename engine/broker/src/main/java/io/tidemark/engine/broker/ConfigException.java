// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.InvalidConfig;
import io.tidemark.engine.broker.config.Placeholders;

/** The configuration cannot be used. The message has one line per problem, which names the key and says what to do. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message for the operator. */
    public ConfigException(String message) {
        super(message);
    }

    ConfigException(InvalidConfig invalid) {
        super(invalid.getMessage(), invalid.getCause());
    }

    /** Whether the configuration refers to a file that has not been written yet, so that loading it later may succeed. */
    public boolean isIncomplete() {
        return getCause() instanceof Placeholders.NotWritten;
    }
}
