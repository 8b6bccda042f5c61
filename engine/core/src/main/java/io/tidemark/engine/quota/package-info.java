// SPDX-License-Identifier: Apache-2.0
/** The accounting behind byte-rate quotas. Pure: time is an argument, in milliseconds of a monotonic clock. */
@NullMarked
package io.tidemark.engine.quota;

import org.jspecify.annotations.NullMarked;
