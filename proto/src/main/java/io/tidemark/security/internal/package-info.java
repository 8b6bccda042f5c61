// SPDX-License-Identifier: Apache-2.0
/** Rules for users and quotas that a mirror and a restore share. Not a public API. */
@NullMarked
package io.tidemark.security.internal;

import org.jspecify.annotations.NullMarked;
