// SPDX-License-Identifier: Apache-2.0
/** Creates certificate authorities and issues node and user certificates. A running node never loads this package. */
@NullMarked
package io.tidemark.pki;

import org.jspecify.annotations.NullMarked;
