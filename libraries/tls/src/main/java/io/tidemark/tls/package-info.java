// SPDX-License-Identifier: Apache-2.0
/** TLS for nodes and clients: PEM files, reloading without a restart, and the identity of a node in its certificate. */
@NullMarked
package io.tidemark.tls;

import org.jspecify.annotations.NullMarked;
