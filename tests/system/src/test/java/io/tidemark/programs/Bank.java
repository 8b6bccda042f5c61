// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.programs.LedgerAudit.Entry;
import io.tidemark.programs.LedgerAudit.Payment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** One run of the Streams application {@code Ledger} on a cluster, with a flow of payments. */
final class Bank implements AutoCloseable {
    static final String GROUP = "bank";
    static final String LEDGER = "ledger";

    private static final String CHANGELOG = "bank-totals-changelog";
    private static final TopicPartition PURGED = new TopicPartition("bank-totals-repartition", 0);

    final Program application;
    final PaymentFlow payments;
    final Clients clients;

    /** The directory must hold the compiled application. The state directory is relative to it. */
    Bank(Path directory, String bootstrap, String state) throws IOException {
        application = Installation.kafka().start(directory, "Ledger", bootstrap, state);
        clients = new Clients(bootstrap, "read_committed");
        payments = new PaymentFlow(bootstrap);
    }

    /** Returns once the application has booked a payment that was sent after this call. */
    void awaitProgress() throws IOException {
        Set<Integer> earlier = payments.sent();
        application.await(() -> {
            Set<Integer> later = new HashSet<>(payments.sent());
            later.removeAll(earlier);
            assertThat(Collections.disjoint(booked(), later))
                    .as("no new payment is booked")
                    .isFalse();
        });
    }

    /** Returns once the application has raised the log start of a repartition partition this many more times. */
    void awaitPurges(int count) throws IOException {
        Set<Long> starts = new HashSet<>();
        application.await(() -> {
            starts.add(clients.admin
                    .listOffsets(Map.of(PURGED, OffsetSpec.earliest()))
                    .partitionResult(PURGED)
                    .get()
                    .offset());
            assertThat(starts).as("log starts of %s", PURGED).hasSizeGreaterThan(count);
        });
    }

    /**
     * Ends the payments, and requires that the output and the store's changelog match the cluster's input exactly.
     *
     * @return the ids of the input that earlier runs left
     */
    Set<Integer> audit() throws IOException, InterruptedException {
        Set<Integer> last = payments.finish();
        assertThat(payments.acknowledged()).isEqualTo(payments.sent());
        application.await(() -> assertThat(booked().containsAll(last))
                .as("the last payments are booked")
                .isTrue());
        List<Payment> input = input(clients);
        List<Entry> ledger = entries(LEDGER);
        assertThat(LedgerAudit.problems(input, ledger))
                .as("the application's output:%n%s", application.output())
                .isEmpty();
        application.await(
                () -> assertThat(LedgerAudit.lastTotals(entries(CHANGELOG))).isEqualTo(LedgerAudit.sums(input)));
        Set<Integer> ids = ids(input);
        assertThat(ids).containsAll(payments.sent());
        ids.removeAll(payments.sent());
        return ids;
    }

    static List<Payment> input(Clients clients) {
        return clients.values(PaymentFlow.TOPIC).stream().map(Payment::parse).toList();
    }

    static Set<Integer> ids(List<Payment> payments) {
        return payments.stream().map(Payment::id).collect(Collectors.toCollection(HashSet::new));
    }

    private Set<Integer> booked() {
        return entries(LEDGER).stream().map(Entry::id).collect(Collectors.toSet());
    }

    private List<Entry> entries(String topic) {
        return clients.records(topic).stream()
                .map(record -> Entry.parse(record.key(), record.value()))
                .toList();
    }

    /** Stops the payments, and the application gracefully, which leaves a checkpoint in its state directory. */
    void stop() throws IOException, InterruptedException {
        payments.close();
        application.stop();
    }

    /** Streams does not leave its group when it stops, so the member stays until its session ends. */
    boolean hasMembers() throws InterruptedException, ExecutionException {
        var groups = clients.admin.describeConsumerGroups(List.of(GROUP)).all().get();
        return groups.values().stream().anyMatch(group -> !group.members().isEmpty());
    }

    @Override
    public void close() {
        application.close();
        payments.close();
        clients.close();
    }
}
