// SPDX-License-Identifier: Apache-2.0
/** Operations of a consumer that only the admin clients use. Not a public API. */
@NullMarked
package io.tidemark.client.consumer.internal;

import org.jspecify.annotations.NullMarked;
