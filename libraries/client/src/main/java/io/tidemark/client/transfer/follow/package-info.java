// SPDX-License-Identifier: Apache-2.0
/**
 * How backups and mirrors follow a source partition and replay its group offsets. The classes have no I/O, clock or thread. Not a
 * public API: it can change in any release.
 */
@NullMarked
package io.tidemark.client.transfer.follow;

import org.jspecify.annotations.NullMarked;
