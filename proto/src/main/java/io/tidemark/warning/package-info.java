// SPDX-License-Identifier: Apache-2.0
/** The codes of warnings, which travel on the wire, and their wording. */
@NullMarked
package io.tidemark.warning;

import org.jspecify.annotations.NullMarked;
