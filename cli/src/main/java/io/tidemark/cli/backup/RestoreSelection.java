// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.cli.terminal.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that a restore and a restore drill share. */
public final class RestoreSelection {
    /** A restore waits for elections and for the creation of large topics. */
    public static final Map<String, String> CLIENT_DEFAULTS = Map.of("default.api.timeout.ms", "30000");

    @Option(
            names = "--topic",
            paramLabel = "REGEX",
            description = "Topics whose whole name matches; may be repeated. Default: all.")
    private List<Pattern> topics = new ArrayList<>();

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Default: each topic's own, at most the number of brokers; at least 4 with primary.rack.")
    private @Nullable Integer replicationFactor;

    @Option(names = "--skip-groups", description = "Do not restore consumer group offsets.")
    private boolean skipsGroups;

    @Option(
            names = "--allow-partial-transactions",
            description = "Do not exit with 3 if transactions may be restored in part, as from a filtered backup.")
    private boolean allowsPartialTransactions;

    @Option(
            names = "--allow-mirror",
            description = "Do not exit with 3 if another site may have had records that the backed-up cluster lacked.")
    private boolean allowsMirror;

    /** The defaults, changed by these options. */
    public RestoreOptions toOptions() {
        RestoreOptions options = RestoreOptions.defaults();
        try {
            options = options.withAnyTopicOf(topics);
            if (replicationFactor != null) {
                options = options.withReplicationFactor(replicationFactor);
            }
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
        options = allowsPartialTransactions ? options.with(RestoreOptions.Flag.ALLOW_PARTIAL_TRANSACTIONS) : options;
        options = allowsMirror ? options.with(RestoreOptions.Flag.ALLOW_MIRROR) : options;
        return skipsGroups ? options.with(RestoreOptions.Flag.SKIP_GROUPS) : options;
    }
}
