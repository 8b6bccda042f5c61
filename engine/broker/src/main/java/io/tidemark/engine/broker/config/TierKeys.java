// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.v1.ConfigEntry;
import java.util.List;
import java.util.Map;

/** The settings of tiered storage, which the module {@code tier} reads. */
public final class TierKeys {
    public final Setting<String> url;
    public final Setting<Long> copyBytesPerS;
    public final Setting<Long> fetchBytesPerS;
    public final Setting<Long> deleteDelayMs;

    TierKeys(Settings all) {
        String unlimited = String.valueOf(Long.MAX_VALUE);
        url = all.define(
                "remote.log.storage.url",
                "",
                ValueType.TEXT,
                "The store of tiered topics, the same on every broker: the absolute path of a shared directory, or an s3://,"
                        + " azure:// or gs:// URI.");
        copyBytesPerS = all.define(
                StoredLimits.COPY_RATE,
                unlimited,
                StoredLimits.RATE_TYPE,
                "Rate limit of this broker's uploads to the store. Can be changed at run time.");
        fetchBytesPerS = all.define(
                StoredLimits.FETCH_RATE,
                unlimited,
                StoredLimits.RATE_TYPE,
                "Rate limit of this broker's reads from the store. Can be changed at run time.");
        deleteDelayMs = all.define(
                "remote.log.delete.delay.ms",
                "600000",
                ValueType.millis(1_000, 86_400_000),
                "How long an object stays in the store after its partition has stopped using it, for reads in flight and mounts.");
        all.hint(
                "tiered storage needs no plugin and no metadata topic; set remote.log.storage.url instead",
                "remote.log.storage.system.enable",
                "remote.log.storage.manager.",
                "remote.log.metadata.",
                "rsm.config.",
                "rlmm.config.");
        all.hint(
                "set the default of local.retention.ms or local.retention.bytes with `tidemark config set`",
                "log.local.retention.");
    }

    /** A rate limit's value at each level that sets it, as in {@link ConnectionKeys#levels}. */
    public List<ConfigEntry> levels(NodeValues config, Map<String, String> clusterConfigs, String name) {
        return ConnectionKeys.levels(
                config, clusterConfigs, name.equals(StoredLimits.COPY_RATE) ? copyBytesPerS : fetchBytesPerS);
    }
}
