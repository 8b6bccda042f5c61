// SPDX-License-Identifier: Apache-2.0
/** The audit log: JSON lines in private, rotated files, written from a bounded buffer. */
@NullMarked
package io.tidemark.engine.security.audit;

import org.jspecify.annotations.NullMarked;
