// SPDX-License-Identifier: Apache-2.0
/** Connects typed producers to transactions. Not a public API: it can change in any release. */
@NullMarked
package io.tidemark.client.producer.internal;

import org.jspecify.annotations.NullMarked;
