// SPDX-License-Identifier: Apache-2.0
/** Types shared by all clients: partitions, headers and errors. */
@NullMarked
package io.tidemark.client;

import org.jspecify.annotations.NullMarked;
