// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorTail;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.WarningCode;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

/** The exit code and the advice of a completed switch. */
class SwitchOutcomeTest {
    private final MirrorPlan.Builder plan = MirrorPlan.newBuilder();
    private final MirrorLink.Builder link = MirrorLink.newBuilder();

    @Test
    void itFollowsTheSeverityWhateverTheMessage() {
        MirrorWarnings.add(plan, WarningCode.RECORDS_NOT_COPIED.of("Transactions are at risk. "));
        MirrorWarnings.addOfReversal(link, WarningCode.COPIED_IN_FULL.of("Access differs: "));
        assertThat(exitCode(MIRROR_SWITCH_FAILBACK)).isZero();

        MirrorWarnings.addOfReversal(link, WarningCode.ACCESS_DIFFERS.of("reworded"));
        assertThat(exitCode(MIRROR_SWITCH_FAILBACK)).isEqualTo(3);
    }

    @Test
    void anUnfencedSourceIsReportedInTheWordsThatAReleaseDocumented() {
        Terminal terminal =
                new Terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false, false);
        SwitchCommand failover = new Switches.Failover(new Session(terminal, new NetworkClients()));

        assertThat(failover.nextStep(MirrorDescription.getDefaultInstance()))
                .contains("The old source is not fenced: keep producers away from it.");
    }

    @Test
    void aBrokerThatSendsNoCodesGivesTheSameExitCodes() {
        plan.addWarnings("Records may be missing here.");
        assertThat(exitCode(MIRROR_SWITCH_FAILOVER)).isZero();

        link.addFullCopies("Access differs: the old source deleted user bob.");
        assertThat(exitCode(MIRROR_SWITCH_FAILBACK)).isEqualTo(3);
        assertThat(exitCode(MIRROR_SWITCH_RESYNC)).as("of the reversed link").isZero();

        link.clear();
        plan.setTransactionsAtRisk(true);
        assertThat(exitCode(MIRROR_SWITCH_FAILOVER)).isEqualTo(3);
    }

    @Test
    void aDifferenceOfAccessThatEndedBeforeTheReversalIsNoError() {
        MirrorWarnings.add(plan, WarningCode.ACCESS_DIFFERS.of("the old source deleted user bob"));

        assertThat(exitCode(MIRROR_SWITCH_FAILBACK)).isZero();
    }

    @Test
    void recordsOnTheOldSourceAreAnErrorOnlyAfterASwitchover() {
        link.addTails(MirrorTail.newBuilder().setTopic("t").setEndOffset(1));

        assertThat(exitCode(MIRROR_SWITCH_FAILBACK)).isZero();
        assertThat(exitCode(MIRROR_SWITCH_SWITCHOVER)).isEqualTo(3);
    }

    private int exitCode(MirrorSwitch kind) {
        MirrorDescription after =
                MirrorDescription.newBuilder().setLink(link).addTopics("t").build();
        return PlanWarnings.exitCode(new SwitchOutcome(kind, plan.build(), after).all());
    }
}
