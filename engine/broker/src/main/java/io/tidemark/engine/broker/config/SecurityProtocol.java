// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

/** Kafka's names for the security of a listener. */
public enum SecurityProtocol {
    PLAINTEXT,
    SSL,
    SASL_PLAINTEXT,
    SASL_SSL;

    boolean isEncrypted() {
        return this == SSL || this == SASL_SSL;
    }

    public boolean usesSasl() {
        return this == SASL_PLAINTEXT || this == SASL_SSL;
    }
}
