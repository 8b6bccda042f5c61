// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.AlterGroupConfigs;
import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.BackupCommands.RecordBackups;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.BeginTerm;
import io.tidemark.metadata.command.Caller;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.AddPartitions;
import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.AlterPartitions;
import io.tidemark.metadata.command.ClusterCommand.BeginShutdown;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.DeleteTopic;
import io.tidemark.metadata.command.ClusterCommand.DrainBroker;
import io.tidemark.metadata.command.ClusterCommand.ElectLeaders;
import io.tidemark.metadata.command.ClusterCommand.ElectRecovered;
import io.tidemark.metadata.command.ClusterCommand.FenceBrokers;
import io.tidemark.metadata.command.ClusterCommand.FormatCluster;
import io.tidemark.metadata.command.ClusterCommand.NoOp;
import io.tidemark.metadata.command.ClusterCommand.PurgeTopics;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.ClusterCommand.ReportFailedReplicas;
import io.tidemark.metadata.command.ClusterCommand.ReportRecoveredLogs;
import io.tidemark.metadata.command.ClusterCommand.UndeleteTopic;
import io.tidemark.metadata.command.ClusterCommand.UnfenceBroker;
import io.tidemark.metadata.command.ClusterCommand.UnregisterBroker;
import io.tidemark.metadata.command.ClusterCommand.UpgradeFeatures;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.DrillCommands.ChangeDrill;
import io.tidemark.metadata.command.MigrateCluster;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.command.SetListeners;
import io.tidemark.metadata.command.SetVoterRacks;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Decides the outcome of a metadata log entry. The decision is a function of the image, the command and the entry alone,
 * taken when the entry is applied (guard G3), so every voter reaches the same one. Pure; any thread.
 *
 * <p>A decision never throws: a rejected command gets an error and changes nothing. A retried command gets its first answer
 * wherever the retry can be recognized. The caller and feature level that a command declares are checked here; whether the
 * controller's term is current is checked by the state machine, which knows the term of the entry.
 */
public final class ClusterController {
    private static final List<Rule<?>> RULES = List.of(
            on(FormatCluster.class, ClusterFormat::decide),
            on(RegisterBroker.class, BrokerRegistration::decide),
            on(FenceBrokers.class, Fencing::fence),
            on(UnfenceBroker.class, Fencing::unfence),
            on(BeginShutdown.class, ControlledShutdown::decide),
            on(RequestStop.class, SafeStops::decide),
            on(BalancerCommands.Alter.class, BalancerChanges::decide),
            on(BalancerCommands.Step.class, BalancerSteps::decide),
            on(BalancerCommands.ReportDisk.class, ClusterController::rejectReport),
            on(CreateTopic.class, TopicCreation::decide),
            on(TopicStateCommands.Create.class, TopicCreation::decideInState),
            on(TopicStateCommands.Alter.class, TopicAlterations::decide),
            on(TopicStateCommands.Promote.class, Promotion::decide),
            on(TopicStateCommands.ChangeLink.class, LinkChanges::decide),
            on(TopicStateCommands.PutPartitions.class, CopierRecords::decide),
            on(DeleteTopic.class, TopicDeletion::delete),
            on(UndeleteTopic.class, TopicDeletion::undelete),
            on(PurgeTopics.class, TopicDeletion::purge),
            on(AddPartitions.class, PartitionAddition::decide),
            on(AddWithinShare.class, PartitionShares::decide),
            on(ReassignPartitions.class, Reassignment::decide),
            on(ReportFailedReplicas.class, FailedReplicas::decide),
            on(ElectRecovered.class, RecoveredElections::decide),
            on(UnregisterBroker.class, BrokerRemoval::decide),
            on(DrainBroker.class, Draining::decide),
            on(SetDemotion.class, Demoting::decide),
            on(ChangeDrill.class, DrillRules::decide),
            on(SetListeners.class, ListenerRegistration::decide),
            on(UpgradeFeatures.class, FeatureUpgrade::decide),
            on(MigrateCluster.class, Migration::decide),
            on(AlterPartitions.class, IsrRules::decide),
            on(ElectLeaders.class, RequestedElections::decide),
            on(AlterConfigs.class, ConfigDecider::decide),
            on(RecordBackups.class, BackupRecording::decide),
            on(AlterRetractions.class, RetractionChanges::decide),
            on(AlterGroupConfigs.class, GroupConfigChanges::decide),
            on(SecurityCommands.AlterUsers.class, SecurityChanges::alterUsers),
            on(SecurityCommands.AlterAcls.class, SecurityChanges::alterAcls),
            on(SecurityCommands.AlterQuotas.class, SecurityChanges::alterQuotas),
            on(SecurityCommands.AlterClientQuotas.class, SecurityChanges::alterClientQuotas),
            on(TierCommands.Identify.class, TierCommits::identify),
            on(TierCommands.Commit.class, TierCommits::commit),
            on(TierCommands.Adopt.class, TierAdoption::decide),
            on(TierCommands.Forget.class, TierCommits::forget),
            on(AllocateProducerIds.class, ProducerIdBlocks::decide),
            on(ReportRecoveredLogs.class, ClusterController::rejectReport),
            on(SetVoterRacks.class, VoterRackRecording::decide),
            on(BeginTerm.class, TermRecording::decide),
            on(NoOp.class, (draft, command) -> draft.done()));

    private ClusterController() {}

    /** Returns the command's change to the image, and its answer. The change starts at the image's index. */
    public static Decision decide(ClusterImage image, ClusterCommand command, CommandContext context) {
        ClusterDraft draft = new ClusterDraft(image, context);
        if (context.controllerTerm() == 0 && needsTerm(command)) {
            return draft.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST, "only the active controller may submit this command");
        }
        // An older voter cannot decode the entry and changes nothing either, so the images stay equal.
        if (command.requiredLevel() > Math.max(FeatureLevel.FIRST, image.featureLevel())) {
            return draft.refused(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    command.getClass().getSimpleName() + " requires feature level " + command.requiredLevel()
                            + ", but the cluster is at level " + image.featureLevel()
                            + "; run `tidemark features upgrade` first");
        }
        Decision ruled = NameOwnership.enforce(draft, command, applyRule(draft, command));
        Decision decision = RetiredRetractions.complete(draft, ErasureElections.complete(draft, ruled));
        return LifetimeRecording.complete(
                draft, command, TierRules.complete(draft, RetractionChanges.enforce(draft, decision)));
    }

    static Decision applyRule(ClusterDraft draft, ClusterCommand command) {
        for (Rule<?> rule : RULES) {
            if (rule.type().isInstance(command)) {
                return rule.apply(draft, command);
            }
        }
        return draft.refused(
                ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR,
                "the controller has no rule for " + command.getClass().getSimpleName());
    }

    /** Formatting and no-ops do not depend on what a controller observed in its term, so they apply without one. */
    private static boolean needsTerm(ClusterCommand command) {
        return command.caller() == Caller.CONTROLLER && !(command instanceof FormatCluster || command instanceof NoOp);
    }

    private static Decision rejectReport(ClusterDraft draft, ClusterCommand unused) {
        return draft.refused(
                ErrorCode.ERROR_CODE_INVALID_REQUEST, "a broker's reports are not written to the metadata log");
    }

    private static <C extends ClusterCommand> Rule<C> on(Class<C> type, BiFunction<ClusterDraft, C, Decision> decider) {
        return new Rule<>(type, decider);
    }

    private record Rule<C extends ClusterCommand>(Class<C> type, BiFunction<ClusterDraft, C, Decision> decider) {
        Decision apply(ClusterDraft draft, ClusterCommand command) {
            return decider.apply(draft, type.cast(command));
        }
    }
}
