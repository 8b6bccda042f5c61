// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.chronicle.files.StoreHost;
import io.tidemark.engine.log.chronicle.space.SpaceReserve;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import io.tidemark.engine.log.chronicle.space.Volume;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the logs of one store share.
 *
 * @param space allocates disk blocks outside the reserve
 * @param reserve blocks for a full disk
 * @param volume how much of the disk the logs may fill
 * @param background runs housekeeping
 * @param ahead preallocates disk blocks and releases mapped pages; never waits for an fsync
 * @param host has the clocks
 * @param folds creates the state that is snapshotted at segment ends; null for none
 */
record StoreParts(
        SpaceSource space,
        SpaceReserve reserve,
        Volume volume,
        Executor background,
        Executor ahead,
        StoreHost host,
        @Nullable Supplier<LogFold> folds) {}
