// SPDX-License-Identifier: Apache-2.0
/** Decisions on the cluster's id, features, producer ids, security, topic lifetimes and backup records. */
@NullMarked
package io.tidemark.metadata.control.internal.cluster;

import org.jspecify.annotations.NullMarked;
