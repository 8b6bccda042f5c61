// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.TierClient;
import io.tidemark.v1.DescribeTierResponse;
import io.tidemark.v1.InitTierRequest;
import io.tidemark.v1.InitTierResponse;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "init",
        description =
                "Make the brokers' remote.log.storage.url this cluster's store, in place of one that is lost or belongs"
                        + " to the cluster's original. It is refused while a topic has records in the previous store.",
        footer = {"", "Example:", "  tidemark tier init --yes"})
final class TierInit implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Report(String url, String tierId, String previousTierId, boolean changed) {}

    TierInit(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (TierClient tier = new TierClient(cluster.clientConfig(Map.of()))) {
            DescribeTierResponse before = tier.describe();
            InitTierRequest.Builder request = InitTierRequest.newBuilder().setUrl(before.getUrl());
            InitTierResponse response = tier.init(request.setValidateOnly(true).build());
            if (!response.getUnchanged()) {
                String plan = "make " + before.getUrl() + " this cluster's store, and never use the previous one again";
                if (!consent.isGiven(session.terminal(), plan)) {
                    return ExitCode.OK;
                }
                response = tier.init(request.setValidateOnly(false).build());
            }
            String tierId = response.getTierId();
            print(new Report(before.getUrl(), tierId, before.getTierId(), !tierId.equals(before.getTierId())));
        }
        return ExitCode.OK;
    }

    private void print(Report report) {
        if (output.isJson()) {
            session.terminal().json(report);
        } else if (report.changed()) {
            session.terminal()
                    .line(Printable.inline(report.url() + " is now this cluster's store, with the tier id "
                            + report.tierId() + ". This cluster no longer deletes anything under "
                            + report.previousTierId()
                            + "/ in the previous one."));
        } else {
            session.terminal().line(Printable.inline(report.url() + " is already this cluster's store."));
        }
    }
}
