// SPDX-License-Identifier: Apache-2.0
/** A measured and verified failover of one scratch topic, shared by the failover drill and the mirror demo. */
@NullMarked
package io.tidemark.cli.trial;

import org.jspecify.annotations.NullMarked;
