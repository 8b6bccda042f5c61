// SPDX-License-Identifier: Apache-2.0
/**
 * The partition log on Chronicle Queue. Only this package and its parts may use {@code net.openhft}.
 *
 * <p>The entry classes are {@link ChronicleLogStore}, which opens a directory's logs, and {@link LogInspector}, which
 * reads them offline. {@code ChronicleLog} combines the parts of one log. The packages under {@code internal} are the
 * layers below it: {@code segment}, {@code mapping}, {@code space} and {@code files}, each of which uses only later ones.
 *
 * <p>One owner thread at a time changes a log; any thread may read or fsync it. Compaction runs on its caller's thread.
 * A store runs {@code log-housekeeping} (checkpoints, manifests, deletion), {@code log-space} (preallocation and page
 * release) and, once started, {@code log-scrubber}.
 */
@NullMarked
package io.tidemark.engine.log.chronicle;

import org.jspecify.annotations.NullMarked;
