// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.internal.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;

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
                "remote.log.manager.copy.max.bytes.per.second",
                unlimited,
                ValueType.bytes(1, Long.MAX_VALUE),
                "Rate limit of this broker's uploads to the store.");
        fetchBytesPerS = all.define(
                "remote.log.manager.fetch.max.bytes.per.second",
                unlimited,
                ValueType.bytes(1, Long.MAX_VALUE),
                "Rate limit of this broker's reads from the store.");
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
}
