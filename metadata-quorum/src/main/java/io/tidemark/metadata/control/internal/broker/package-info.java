// SPDX-License-Identifier: Apache-2.0
/** Fences, demotes, drains and removes brokers. */
@NullMarked
package io.tidemark.metadata.control.internal.broker;

import org.jspecify.annotations.NullMarked;
