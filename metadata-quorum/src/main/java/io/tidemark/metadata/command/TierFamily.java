// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.CommandRecord.CommandCase;

/** Declares the {@link TierCommands} and their tables. */
final class TierFamily {
    static final CommandFamily FAMILY = CommandFamily.of(
                    new CommandType<>(
                            TierCommands.Identify.class,
                            Caller.BROKER,
                            FeatureLevel.TIERED_STORAGE,
                            CommandCase.IDENTIFY_TIER,
                            (command, entry) -> entry.setIdentifyTier(command.identity()),
                            entry -> new TierCommands.Identify(entry.getIdentifyTier())),
                    new CommandType<>(
                            TierCommands.Commit.class,
                            Caller.BROKER,
                            FeatureLevel.TIERED_STORAGE,
                            CommandCase.COMMIT_TIER,
                            (command, entry) -> entry.setCommitTier(command.request()),
                            entry -> new TierCommands.Commit(entry.getCommitTier())),
                    new CommandType<>(
                            TierCommands.Adopt.class,
                            Caller.ADMIN,
                            FeatureLevel.TIERED_STORAGE,
                            CommandCase.ADOPT_TIER,
                            (command, entry) -> entry.setAdoptTier(command.request()),
                            entry -> new TierCommands.Adopt(entry.getAdoptTier())),
                    new CommandType<>(
                            TierCommands.Forget.class,
                            Caller.BROKER,
                            FeatureLevel.TIERED_STORAGE,
                            CommandCase.FORGET_TIERS,
                            (command, entry) -> entry.setForgetTiers(command.request()),
                            entry -> new TierCommands.Forget(entry.getForgetTiers())))
            .withTables(Tiers.TABLE, Tiers.IDENTITY);

    private TierFamily() {}
}
