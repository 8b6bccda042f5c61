// SPDX-License-Identifier: Apache-2.0
/** Connects the authenticator to Netty, gRPC and HTTP. Loaded only on a node that has TLS. */
@NullMarked
package io.tidemark.engine.transport.login;

import org.jspecify.annotations.NullMarked;
