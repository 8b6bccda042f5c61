// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.util.List;

/** Faults in the reads of retracted records. The simulated retractions must detect every one. */
public final class RetractionMutants {
    static final String GUARD = "retractions";

    private static final String RUNTIME = "engine.runtime.";
    private static final String UPLOADS = HidingUploads.class.getName();

    private RetractionMutants() {}

    /** All of them. */
    public static List<Mutant> all() {
        return List.of(
                mutant("hides-markers", site("engine.log.HiddenRecords", "isExempt", new Change.Returns(false))),
                mutant(
                        "ignores-the-epoch",
                        site("wire.RetractedSpans", "isOfHistory", new Change.CallReturns("hasLeaderEpoch", false))),
                mutant(
                        "ignores-the-bitmap",
                        site("wire.SpanOffsets", "hasAll", new Change.CallReturns("contains", true))),
                mutant(
                        "reuses-offsets",
                        site(
                                "metadata.image.Retractions",
                                "resumeOffset",
                                new Change.CallReturns("lastUncleanLeaderEpoch", -1))),
                mutant(
                        "confirms-too-early",
                        site("metadata.control.ErasureRecording", "isClean", new Change.Returns(true))),
                mutant(
                        "splits-no-batch",
                        site("engine.request.PartitionRead", "needsSplit", new Change.Returns(false))),
                mutant(
                        "applies-to-uploads",
                        site(RUNTIME + "LocalCopy", "of", new Change.CallsFirst(UPLOADS, "noteHost")),
                        site(RUNTIME + "read.ReaderCut", "of", new Change.CallsFirst(UPLOADS, "noteImage")),
                        site(RUNTIME + "TierSource", "addBlock", new Change.CallsInstead("readVerified", UPLOADS))));
    }

    private static Site site(String className, String method, Change change) {
        return new Site("io.tidemark." + className, method, change);
    }

    private static Mutant mutant(String name, Site... sites) {
        return new Mutant("retraction-" + name, GUARD, List.of(sites));
    }
}
