// SPDX-License-Identifier: Apache-2.0
/**
 * Protocol-neutral operations: resolve, authorize, validate, admit and long poll. A listener decodes a request,
 * authenticates the caller and calls an operation with a {@link io.tidemark.engine.request.RequestContext}. Operations run on
 * the caller's thread, never block, and answer through a callback. This package uses no gRPC or Netty type.
 */
@NullMarked
package io.tidemark.engine.request;

import org.jspecify.annotations.NullMarked;
