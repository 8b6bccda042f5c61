// SPDX-License-Identifier: Apache-2.0
/** The stored state of share groups, as brokers, backups and mirrors handle it. Not a public API. */
@NullMarked
package io.tidemark.share.internal;

import org.jspecify.annotations.NullMarked;
