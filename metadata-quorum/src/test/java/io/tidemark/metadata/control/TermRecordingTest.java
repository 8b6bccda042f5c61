// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BeginTerm;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.ControllerTerms.Fate;
import io.tidemark.metadata.recovery.RecoveredImage;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.HistoryPosition;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A position tells a restart from a start from older disks. */
class TermRecordingTest {
    private static final long MARGIN_MS = 50;

    private final ClusterImage formatted = apply(ClusterImage.EMPTY, new ClusterCommand.FormatCluster("east", 0));
    private final ClusterImage first = apply(formatted, term(1_000, 0, true));
    private final ClusterImage disks = changed(first);

    @Test
    void aRestartOrAnElectionLosesNoPosition() {
        ClusterImage restarted = apply(disks, term(3_000, 2_000, true));
        ControllerTerms terms = new ControllerTerms(apply(restarted, term(4_000, 3_900, false)));

        assertThat(terms.fate(at(first))).isEqualTo(Fate.KEPT);
        assertThat(terms.fate(at(disks))).isEqualTo(Fate.LAST_BEFORE_STOP);
        assertThat(terms.fate(at(restarted))).isEqualTo(Fate.KEPT);
        assertThat(terms.lostAfterMs(at(disks))).hasValue(2_000 + MARGIN_MS);
        assertThat(terms.lostAfterMs(at(restarted))).isEmpty();
        assertThat(terms.since(at(disks)).hasRollback()).isFalse();
        assertThat(terms.since(HistoryPosition.getDefaultInstance()).getRestartsList())
                .extracting(ControllerTerm::getPreviousMs)
                .containsExactly(2_000L);
        assertThat(terms.since(at(restarted)).getRestartsList()).isEmpty();
    }

    @Test
    void olderDisksLackLaterIndicesAndLaterTermsHoweverFarTheyGrow() {
        ClusterImage sameTerm = changed(disks);
        ClusterImage laterTerm = apply(sameTerm, term(3_000, 2_500, true));
        ClusterImage regrown = changed(changed(changed(apply(disks, term(5_000, 2_000, true)))));
        ControllerTerms terms = new ControllerTerms(apply(regrown, term(7_000, 6_000, true)));

        assertThat(List.of(at(sameTerm), at(laterTerm))).allSatisfy(lost -> {
            assertThat(terms.fate(lost)).isEqualTo(Fate.LOST);
            assertThat(terms.lostAfterMs(lost)).hasValue(2_000);
            assertThat(terms.since(lost).getRollback().getStartedMs()).isEqualTo(5_000);
        });
    }

    @Test
    void disksFromBeforeTheFirstTermLackEveryPosition() {
        assertThat(new ControllerTerms(apply(formatted, term(5_000, 500, true))).fate(at(disks)))
                .isEqualTo(Fate.LOST);
    }

    @Test
    void aNodeThatLagsProvesNothingEvenIfTheClockWasSetBack() {
        ControllerTerms lagging = new ControllerTerms(first);

        assertThat(lagging.fate(at(disks))).isEqualTo(Fate.KEPT);
        assertThat(lagging.fate(at(apply(disks, term(10, 5, true))))).isEqualTo(Fate.AHEAD);
    }

    @Test
    void aQuorumRecoveryLosesWhatItsSurvivorLacked() {
        ClusterImage recovered = new ControllerTerms(disks)
                .afterRecovery(
                        RecoveredImage.of(disks, List.of()).image(),
                        term(5_000, 2_000, true).term());
        ControllerTerms terms = new ControllerTerms(apply(recovered, term(6_000, 0, true)));

        assertThat(terms.fate(at(changed(disks)))).isEqualTo(Fate.LOST);
        assertThat(terms.since(at(disks)).getRestartsList())
                .extracting(ControllerTerm::getPreviousMs)
                .containsExactly(2_000L, 5_000L);
    }

    @Test
    void aRepeatedCommandAddsNoTermAndOldTermsCountAsAStop() {
        assertThat(apply(disks, term(1_000, 0, true))).isEqualTo(disks);
        ClusterImage image = disks;
        for (int i = 0; i < ControllerTerms.ROWS_MAX; i++) {
            image = apply(image, term(2_000 + i, 1_999 + i, false));
        }
        ControllerTerms terms = new ControllerTerms(image);

        assertThat(image.rows(ControllerTerms.TABLE)).hasSize(ControllerTerms.ROWS_MAX);
        assertThat(terms.fate(at(disks))).isEqualTo(Fate.UNKNOWN);
        assertThat(terms.since(at(disks)).getRestartsList())
                .extracting(ControllerTerm::getStartedMs)
                .containsExactly(2_000L);
    }

    private static BeginTerm term(long startedMs, long previousMs, boolean followsStop) {
        return new BeginTerm(ControllerTerm.newBuilder()
                .setId(startedMs)
                .setStartedMs(startedMs)
                .setPreviousMs(previousMs)
                .setFollowsStop(followsStop)
                .setMarginMs(MARGIN_MS)
                .build());
    }

    private static HistoryPosition at(ClusterImage image) {
        return Objects.requireNonNull(new ControllerTerms(image).position());
    }

    private static ClusterImage changed(ClusterImage image) {
        return apply(image, new ClusterCommand.AllocateProducerIds(1));
    }

    private static ClusterImage apply(ClusterImage image, ClusterCommand command) {
        ClusterDelta delta = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 1, 0, 0))
                .delta();
        return delta == null ? image : ClusterImages.apply(image, delta);
    }
}
