// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.CommandRecord;
import org.junit.jupiter.api.Test;

class NewerFieldsTest {
    @Test
    void theNewerFieldsOfAGapEnterTheLogOnlyAtTheirLevel() {
        CommandRecord.Builder command = CommandRecord.newBuilder();
        var gap = command.getAlterTopicsBuilder().addTopicsBuilder().addGapsBuilder();
        gap.setSize(7).addResumeOffsets(9);
        CommandRecord older = command.build();
        gap.setAddedResumeOffset(7).setFollowsTraffic(true).addSourceEndOffsets(2);
        command.getAlterTopicsBuilder().getTopicsBuilder(0).addSourceEndOffsets(2);

        assertOnlyAtItsLevel(command.build(), older);
    }

    @Test
    void soDoesTheTrafficInACopiersRow() {
        CommandRecord.Builder command = CommandRecord.newBuilder();
        var row = command.getPutMirrorPartitionsBuilder().addPartitionsBuilder().setEndOffset(5);
        CommandRecord older = command.build();
        row.setPeakOffsets(100).setSourceEndMs(1);

        assertOnlyAtItsLevel(command.build(), older);
    }

    @Test
    void soDoesABrokersPartitionLimit() {
        CommandRecord.Builder command = CommandRecord.newBuilder();
        var registration = command.getRegisterBrokerBuilder().setBrokerId(1);
        CommandRecord older = command.build();
        registration.setPartitionLimit(100);

        assertOnlyAtItsLevel(command.build(), older);
    }

    private static void assertOnlyAtItsLevel(CommandRecord newer, CommandRecord older) {
        assertThat(newer).isNotEqualTo(older);
        assertThat(NewerFields.without(newer, FeatureLevel.SAFE_DEFAULTS - 1)).isEqualTo(older);
        assertThat(NewerFields.without(newer, FeatureLevel.SAFE_DEFAULTS)).isEqualTo(newer);
    }
}
