// SPDX-License-Identifier: Apache-2.0
/** Consumer group operations for any listener: validation, authorization and translation to and from the coordinator. */
@NullMarked
package io.tidemark.engine.request.group;

import org.jspecify.annotations.NullMarked;
