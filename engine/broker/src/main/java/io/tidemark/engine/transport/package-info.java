// SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC services and clients. In the engine, only this package, its subpackages and {@code engine.broker} may use io.grpc
 * and Netty. Other packages may use the generated protobuf messages.
 */
@NullMarked
package io.tidemark.engine.transport;

import org.jspecify.annotations.NullMarked;
