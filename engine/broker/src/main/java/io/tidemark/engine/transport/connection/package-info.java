// SPDX-License-Identifier: Apache-2.0
/**
 * Limits below gRPC, which has no API for them: the number of connections, their threads, partly received requests and stalled
 * peers. These Netty handlers sit in front of gRPC's HTTP/2 handler and use only Netty's public API.
 */
@NullMarked
package io.tidemark.engine.transport.connection;

import org.jspecify.annotations.NullMarked;
