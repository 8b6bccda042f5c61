// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

/** The configuration cannot be used. The message has one line per problem, which names the key and says what to do. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean incomplete;

    /** Creates an exception with a message for the operator. */
    public ConfigException(String message) {
        this(message, false);
    }

    private ConfigException(String message, boolean incomplete) {
        super(message);
        this.incomplete = incomplete;
    }

    static ConfigException incomplete(String message) {
        return new ConfigException(message, true);
    }

    /** Whether the configuration refers to a file that has not been written yet, so that loading it later may succeed. */
    public boolean isIncomplete() {
        return incomplete;
    }
}
