// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.client.metadata.ClientConfig;
import picocli.CommandLine.Mixin;

/** The options of every command that plans a step of a restore, and takes it with {@code --yes}. */
final class RestoreStepOptions {
    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    boolean isConfirmed() {
        return consent.isConfirmed();
    }

    ClientConfig clientConfig() {
        return cluster.clientConfig(RestoreSelection.CLIENT_DEFAULTS);
    }

    OutputOptions output() {
        return output;
    }
}
