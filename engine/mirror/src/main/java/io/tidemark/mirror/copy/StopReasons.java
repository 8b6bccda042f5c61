// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.UncodedMessages;
import io.tidemark.warning.WarningCode;

/** The messages about a copy that does not, or may not, continue its source. */
final class StopReasons {
    private static final String REMEDY = ". The mirror keeps its records; resync it to copy the topic again";

    private StopReasons() {}

    static PlanWarning truncated(SourcePartition source, long lostOffset, long copiedEndOffset) {
        return WarningCode.SOURCE_TRUNCATED.of(
                UncodedMessages.TRUNCATED + ": " + source + " lost its records from offset " + lostOffset
                        + " or earlier, and they were copied up to " + copiedEndOffset + REMEDY);
    }

    static PlanWarning replaced(SourcePartition source, long copiedEndOffset) {
        return WarningCode.SOURCE_TRUNCATED.of(
                UncodedMessages.TRUNCATED + ": " + source + " no longer has the records that were copied up to offset "
                        + copiedEndOffset + ", as after a start from older data" + REMEDY);
    }

    static String endsBelow(SourcePartition source, long endOffset) {
        return source + " ends below offset " + endOffset + "; waiting to see whether it lost records";
    }

    static PlanWarning tombstonesExpired(SourcePartition source, long offset) {
        return WarningCode.TOMBSTONES_EXPIRED.of("tombstones of " + source + " after offset " + offset
                + " may have expired before they were copied (delete.retention.ms), so deleted keys could survive here."
                + " Raise delete.retention.ms on the source topic above the time that a full copy takes" + REMEDY);
    }

    static String unverified(long endOffset) {
        return "the records below offset " + endOffset + " could not be compared with the source after a reconnection,"
                + " because it has compacted them; resync the topic if the source was started from older data";
    }
}
