// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.control.Decision;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Table;
import io.tidemark.metadata.image.Tables;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.ErrorCode;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Fails when a new command or table is only partly wired. */
class MetadataSchemaTest {
    @Test
    void everyFieldOfALogEntryIsDeclaredOnce() {
        assertThat(MetadataSchema.commands().stream().map(CommandType::field))
                .containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.of(CommandCase.COMMAND_NOT_SET)));
    }

    @Test
    void everyCommandHasAGoldenSample() {
        assertThat(Samples.commands().values().stream().map(command -> MetadataCodec.toProto(command, Samples.CONTEXT)
                        .getCommandCase()))
                .containsAll(MetadataSchema.commands().stream()
                        .map(CommandType::field)
                        .toList());
    }

    @Test
    void everyCommandHasARule() {
        assertThat(Samples.commands().values()).allSatisfy(command -> assertThat(
                        decide(command, FeatureLevel.LATEST).answer().error())
                .isNotIn(ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR));
    }

    @Test
    void aCommandChangesNothingBelowItsFeatureLevel() {
        assertThat(Samples.commands().values())
                .filteredOn(command -> command.requiredLevel() > FeatureLevel.FIRST)
                .isNotEmpty()
                .allSatisfy(command -> {
                    Decision decision = decide(command, command.requiredLevel() - 1);
                    assertThat(decision.answer().error()).isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
                    assertThat(decision.delta()).isNull();
                });
    }

    @Test
    void extensionsRequireALevelThatOlderVotersDoNotSupport() {
        assertThat(Samples.commands().values())
                .filteredOn(ClusterCommand.Extension.class::isInstance)
                // The migration applies at every level, and waits until no older voter runs.
                .filteredOn(command -> !(command instanceof MigrateCluster))
                .allMatch(command -> command.requiredLevel() >= FeatureLevel.METADATA_TABLES);
    }

    @Test
    void controllerDecisionsAreReservedForTheController() {
        assertThat(MetadataSchema.commands().stream()
                        .filter(type -> type.caller() == Caller.CONTROLLER)
                        .map(type -> type.recordClass().getSimpleName()))
                .contains(
                        "FenceBrokers",
                        "UnfenceBroker",
                        "BeginShutdown",
                        "PurgeTopics",
                        "ElectRecovered",
                        "FormatCluster",
                        "UpgradeFeatures",
                        "NoOp");
    }

    @Test
    void tableNamesAreUnique() {
        assertThat(MetadataSchema.tables().stream().map(Table::name)).doesNotHaveDuplicates();
    }

    private static Decision decide(ClusterCommand command, int level) {
        ClusterImage image = new ClusterImage(
                0, "a", TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), 0, level, Tables.EMPTY);
        return ClusterController.decide(image, command, Samples.CONTEXT);
    }
}
