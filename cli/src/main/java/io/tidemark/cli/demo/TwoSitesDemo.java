// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.health.Findings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.TopicSafety;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** {@code demo --scenario two-sites}: one cluster loses its primary site under a transactional Kafka application. */
final class TwoSitesDemo {
    private static final int REPLICATION_FACTOR = 4;
    private static final int PAYMENTS_PER_PHASE = 1_000;

    private final DemoPlan plan;
    private final Session session;
    private final Narrator narrator;
    private final DemoCluster cluster;
    private final LocalCluster nodes;
    private final Bank bank;
    private final Map<String, Bank.Audit> audits = new LinkedHashMap<>();

    /**
     * The result.
     *
     * @param pauseMs the longest time without a commit after the kill
     * @param restarts how often a teller failed and started again, until the first audit
     */
    record Report(boolean proven, long pauseMs, long restarts, Map<String, Bank.Audit> audits) {}

    TwoSitesDemo(DemoPlan plan, Session session, Narrator narrator, DemoCluster cluster) {
        this.plan = plan;
        this.session = session;
        this.narrator = narrator;
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.bank = new Bank(session.clients(), ClientConfig.of(nodes.layout().bootstrap()), "");
    }

    /** Returns the exit code. */
    int run() throws IOException {
        start();
        long killedMs;
        Tellers tellers = tellers();
        try (tellers) {
            tellers.book(PAYMENTS_PER_PHASE, narrator);
            narrator.tell("doctor", "survives a site: " + describe(siteAnswer()));
            killedMs = System.currentTimeMillis();
            nodes.kill(nodes.layout().site("east"));
            narrator.tell("kill -9", "both brokers of east and its voter, under load; nobody intervenes");
            tellers.book(PAYMENTS_PER_PHASE, narrator);
        }
        long pauseMs = tellers.longestPauseMsSince(killedMs);
        narrator.tell(
                "failover",
                String.format(
                        Locale.ROOT,
                        "commits paused for %,d ms, and the tellers had to restart %d time(s)",
                        pauseMs,
                        tellers.restarts()));
        narrator.tell("health", "tidemark cluster health");
        narrator.detail(problems());
        bringBack(audit("site", tellers.booked()));
        if (plan.keepsFiles()) {
            narrator.tell("kept", cluster.directory().toString());
        }
        boolean proven = audits.values().stream().allMatch(Bank.Audit::isBalanced);
        return narrator.conclude(
                new Report(proven, pauseMs, tellers.restarts(), audits),
                proven,
                "a whole site was lost, the balances add up, and every acknowledged payment is booked once.",
                "see the audits above.");
    }

    private void start() throws IOException {
        narrator.tell("cluster", "starting two brokers in east, two in west, and a voter in a third site");
        // Five nodes share this machine, and each broker has a replica of every partition.
        String partitions = String.valueOf(DemoPlan.PARTITION_COUNT);
        nodes.configure(
                Map.of("offsets.topic.num.partitions", partitions, "transaction.state.log.num.partitions", partitions));
        nodes.startAll();
        nodes.awaitReady();
        nodes.declareSites();
        narrator.tell("config", "tidemark config set primary.rack=east");
        bank.open(REPLICATION_FACTOR);
        narrator.tell(
                "bank",
                Bank.TELLERS + " tellers debit and credit accounts in transactions, with Apache Kafka's client");
    }

    private void bringBack(long booked) throws IOException {
        narrator.tell("restart", "east returns and catches up");
        nodes.startAll();
        nodes.awaitReady();
        DemoSteps.await("east to catch up", () -> problems().isEmpty());
        Tellers tellers = tellers();
        try (tellers) {
            tellers.book(PAYMENTS_PER_PHASE, narrator);
        }
        audit("returned", booked + tellers.booked());
    }

    private Tellers tellers() {
        return new Tellers(bank, nodes.layout().bootstrap());
    }

    private TopicSafety.Answer siteAnswer() {
        try (Admin admin = session.clients().admin(bank.config())) {
            TopicSafety ledger = new Diagnostics(admin)
                    .report(List.of(bank.ledger()), Diagnostics.BACKUP_MAX_AGE)
                    .topics()
                    .get(0);
            return Objects.requireNonNull(ledger.survives().get(TopicSafety.Failure.SITE));
        }
    }

    private static String describe(TopicSafety.Answer answer) {
        return answer.verdict().label() + " (" + answer.reason() + ")";
    }

    private List<String> problems() {
        try (Admin admin = session.clients().admin(bank.config())) {
            return Findings.summaries(new Diagnostics(admin).health());
        }
    }

    /** Returns the number of booked payments. */
    private long audit(String after, long acknowledged) {
        Bank.Audit audit = bank.audit(acknowledged, Long.MAX_VALUE);
        audits.put(after, audit);
        narrator.tell("audit", audit.line());
        return audit.payments();
    }
}
