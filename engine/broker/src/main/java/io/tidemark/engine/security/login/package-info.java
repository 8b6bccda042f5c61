// SPDX-License-Identifier: Apache-2.0
/** Turns certificates, passwords and tokens into principals, by the same rules for gRPC, Kafka and HTTP. */
@NullMarked
package io.tidemark.engine.security.login;

import org.jspecify.annotations.NullMarked;
