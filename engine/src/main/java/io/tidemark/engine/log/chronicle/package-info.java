// SPDX-License-Identifier: Apache-2.0
/**
 * The partition log on Chronicle Queue. No other package may use {@code net.openhft}.
 *
 * <p>The entry classes are {@link ChronicleLogStore}, which opens a directory's logs, and {@link LogInspector}, which
 * reads them offline. {@code ChronicleLog} combines the parts of one log:
 *
 * <ul>
 *   <li>State: {@code LogState} publishes an immutable {@code LogView} of {@code SegmentSpan}s.
 *   <li>Writing: {@code LogAppender}, {@code SegmentWriter}, {@code Envelope} and {@code LogFlush}.
 *   <li>Reading: {@code LogReader}, {@code SegmentCursor} and {@code SegmentWindows}.
 *   <li>Recovery: {@code Recovery} and {@code LogScan} check the segments against the {@code Manifest}, the {@code
 *       MarkFile} and each {@code SegmentCheckpoint}.
 *   <li>Producer state snapshots ("folds"): {@code ProducerReplay}, {@code ProducerSnapshotFiles} and {@code BaseSnapshots}.
 *   <li>Maintenance: {@code Housekeeping}, {@code LogCleaner}, {@code Scrubber} and {@code OpenLogLimit}.
 *   <li>Disk space: {@code Volume}, {@code QuotaHeadroom}, {@code SpaceGuard} and {@code SpaceReserve}.
 * </ul>
 *
 * <p>One owner thread at a time changes a log; any thread may read or fsync it. Compaction runs on its caller's thread.
 * A store runs {@code log-housekeeping} (checkpoints, manifests, deletion), {@code log-space} (preallocation and page
 * release) and, once started, {@code log-scrubber}.
 */
@NullMarked
package io.tidemark.engine.log.chronicle;

import org.jspecify.annotations.NullMarked;
