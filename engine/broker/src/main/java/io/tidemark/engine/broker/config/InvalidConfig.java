// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

/** Settings that cannot be used. Callers outside the broker see it as a {@code ConfigException} with the same message and cause. */
public final class InvalidConfig extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidConfig(String message) {
        super(message);
    }
}
