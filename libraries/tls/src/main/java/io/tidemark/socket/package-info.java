// SPDX-License-Identifier: Apache-2.0
/** The Netty tuning that clients and nodes share. Internal; it needs grpc-netty on the class path. */
@NullMarked
package io.tidemark.socket;

import org.jspecify.annotations.NullMarked;
