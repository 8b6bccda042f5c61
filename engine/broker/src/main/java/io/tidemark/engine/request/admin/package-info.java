// SPDX-License-Identifier: Apache-2.0
/**
 * Admin operations for any listener. Each takes a request context and a protobuf message as plain data, authorizes the caller,
 * and then reads this node's metadata image or submits a command to the controller.
 */
@NullMarked
package io.tidemark.engine.request.admin;

import org.jspecify.annotations.NullMarked;
