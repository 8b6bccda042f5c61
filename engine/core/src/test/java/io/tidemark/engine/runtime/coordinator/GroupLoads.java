// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.Groups;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.metadata.image.PartitionKey;
import java.util.function.Consumer;

/** Loads the groups of a partition that has one record, in leader epoch 1. */
public final class GroupLoads {
    private GroupLoads() {}

    /** Reports "loaded", or the reason of the failure. */
    public static void start(PartitionDirectory directory, PartitionKey key, Consumer<String> outcome) {
        var source = new CoordinatorLoad.Source(directory, key, 1, 1);
        new CoordinatorLoad<>(source, HostedGroups.FORMAT, Runnable::run, new CoordinatorLoad.Result<Groups>() {
                    @Override
                    public void loaded(Groups groups) {
                        outcome.accept("loaded");
                    }

                    @Override
                    public void failed(String reason) {
                        outcome.accept(reason);
                    }
                })
                .readFrom(0);
    }
}
