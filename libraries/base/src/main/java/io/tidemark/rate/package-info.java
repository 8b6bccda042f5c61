// SPDX-License-Identifier: Apache-2.0
/** The rate limiting that quotas and throttles share. Internal, and pure: time is an argument. */
@NullMarked
package io.tidemark.rate;

import org.jspecify.annotations.NullMarked;
