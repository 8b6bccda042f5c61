// SPDX-License-Identifier: Apache-2.0
/** What a link knows of the producers whose batches it copies. */
@NullMarked
package io.tidemark.mirror.sync.producers.internal;

import org.jspecify.annotations.NullMarked;
