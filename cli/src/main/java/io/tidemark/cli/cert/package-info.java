// SPDX-License-Identifier: Apache-2.0
/** {@code tidemark cert}: certificate authorities and certificates in a directory. No command contacts a cluster. */
@NullMarked
package io.tidemark.cli.cert;

import org.jspecify.annotations.NullMarked;
