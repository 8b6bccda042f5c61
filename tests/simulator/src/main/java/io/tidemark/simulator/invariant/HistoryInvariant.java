// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.RunRecord;
import java.util.List;

/** A property that holds for every client history of a correct cluster. */
public interface HistoryInvariant extends RunInvariant {
    /** Returns one line per violation in the history; empty if the property holds. */
    List<String> violations(History history);

    @Override
    default List<String> violations(RunRecord run) {
        return violations(run.history());
    }

    /** Returns all history invariants. */
    static List<HistoryInvariant> all() {
        return List.of(
                new OffsetsAreStable(),
                new EachRecordOnce(),
                new NoLostWrites(),
                new NothingStaysUnseen(),
                new AcknowledgedRecordsSurvive(),
                new RefusedRecordsNeverAppear(),
                new NothingAppearsFromNowhere(),
                new NoOperationReadsItsOwnWrite(),
                new NoSkipInsideAPoll(),
                new NoStepBackInsideAPoll(),
                new NoSkipBetweenPolls(),
                new NoStepBackBetweenPolls(),
                new SendsKeepOrderInside(),
                new SendsKeepOrder(),
                new InformationFlowsForward(),
                new OffsetsFollowRealTime(),
                new ListedOffsetsAreRecent(),
                new RegistersAreLinearizable(),
                new OwnersAreUnique(),
                new CommitsOfOldGenerationsAreRefused(),
                new CommittedOffsetsAreRecent(),
                new CommittedOffsetsSkipNothing());
    }
}
