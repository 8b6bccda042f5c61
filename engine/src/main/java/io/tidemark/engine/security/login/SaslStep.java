// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import org.jspecify.annotations.Nullable;

/**
 * The server's response to one SASL message.
 *
 * @param session null while the exchange continues
 */
public record SaslStep(String response, @Nullable Session session) {}
