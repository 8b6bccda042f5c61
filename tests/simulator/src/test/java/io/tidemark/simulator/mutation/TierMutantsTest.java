// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each guard of tiered storage has a test that fails without it. */
@Tag("full")
class TierMutantsTest {
    private static final String COMMITS = "metadata.control.TierCommits";
    private static final String CORE = "engine.replication.ReplicaTier";
    private static final String REPLICAS = "simulator.simulation.TierReplicasTest#";
    private static final String OPERATOR = "simulator.simulation.TierOperatorTest#";
    private static final Change NO = new Change.Returns(false);
    private static final Site UNVERIFIED =
            site("engine.runtime.LocalDeletion", "verifiedPartOf", new Change.CallReturnsArgument("min", 0));

    static Stream<Arguments> mutants() {
        return Stream.of(
                killedBy(
                        REPLICAS + "theUploadOfALeaderThatAnUncleanElectionHasDeposedIsNeverCommitted",
                        site(COMMITS, "isDeposed", NO)),
                killedBy(
                        "metadata.control.TierCommandsTest#aRootThatWasDerivedFromAnotherVersionIsRefused",
                        site(COMMITS, "isOutdated", NO)),
                killedBy(
                        REPLICAS + "aLeaderWithoutAStoreKeepsItsRecordsAndSaysWhy",
                        site(CORE, "uploadedPartOf", new Change.CallReturnsArgument("min", 0)),
                        site("engine.runtime.HostTier", "retainLocally", new Change.CallReturnsArgument("min", 1)),
                        UNVERIFIED),
                killedBy(OPERATOR + "changesOfTieringAndLostObjectsCostNoRecord", UNVERIFIED),
                killedBy(
                        OPERATOR + "resetsAndReassignmentsCostNoLastCopy",
                        site(CORE, "mayReset", new Change.Returns(true))),
                killedBy(
                        OPERATOR + "resetsAndReassignmentsCostNoLastCopy",
                        site("engine.runtime.RemovedLogs", "isUnneeded", new Change.Returns(true)),
                        site("engine.runtime.RemovedLogs", "checkTier", new Change.Returns(null))),
                killedBy(
                        OPERATOR + "changesOfTieringAndLostObjectsCostNoRecord",
                        site("metadata.control.TierRules", "hasObjects", NO)),
                killedBy(
                        OPERATOR + "oldDisksCostNoLaterUpload",
                        site("engine.tier.NewerRoots", "isHeld", new Change.Returns(true))),
                killedBy(
                        "simulator.simulation.TierOldDisksTest#newRecordsAtTheUploadedOffsetsAreNotTakenForUploaded",
                        site("engine.tier.OwnRecords", "isSame", new Change.Returns(true))),
                killedBy(REPLICAS + "anUncleanLeaderBelowTheTiersEndReusesNoOffset", site(CORE, "mustReset", NO)),
                killedBy(REPLICAS + "aTrimNeedsNoStoreAndSurvivesAFailover", site(CORE, "awaitsStart", NO)),
                killedBy(
                        "simulator.simulation.TierForksTest#aCopyThatIsNoCommitBehindDeletesItsTopicButNoObject",
                        site("engine.runtime.tier.HeartbeatWriter", "isAlone", new Change.Returns(true))),
                killedBy(
                        "simulator.simulation.TierForksTest#theOriginalTakesNoRecordThatACopyWroteInTheSameLeaderEpoch",
                        site("engine.tier.NewerRoots", "onlyExtends", new Change.Returns(true))),
                killedBy(
                        "engine.tier.TierObjectsTest#garbageIsWhatNoRootUpToTheRowsVersionNeeds",
                        site("engine.tier.Garbage", "isReleased", new Change.Returns(true))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void theTestFailsOnTheMutant(String test, Mutant mutant) throws Exception {
        assertThat(MutatedTests.passes(mutant, test)).isFalse();
    }

    private static Arguments killedBy(String test, Site... sites) {
        return Arguments.of(test, new Mutant("tier-" + sites[0].method(), "tier", List.of(sites)));
    }

    private static Site site(String className, String method, Change change) {
        return new Site("io.tidemark." + className, method, change);
    }
}
