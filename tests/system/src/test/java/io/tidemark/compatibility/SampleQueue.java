// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Writes a share group with accepted, rejected and released jobs, and lists what a node still delivers to it. */
final class SampleQueue {
    static final String GROUP = "workers";

    private static final String TOPIC = "jobs";
    private static final String DEAD_LETTERS = "dlq.jobs";
    private static final int JOBS = 10;
    private static final long REJECTED = 3;
    private static final List<Long> ACCEPTED = List.of(0L, 1L, 5L, 7L);

    private SampleQueue() {}

    static void create(SingleNode node) {
        String options = " --partitions 1 --replication-factor 1 --config retention.ms=-1";
        node.run("topic create " + TOPIC + options);
        node.run("topic create " + DEAD_LETTERS + options + " --config errors.deadletterqueue.group.enable=true");
        node.run("group alter " + GROUP + " --set share.auto.offset.reset=earliest"
                + " --set errors.deadletterqueue.copy.record.enable=true"
                + " --set errors.deadletterqueue.topic.name=" + DEAD_LETTERS);
        try (Producer producer = Producer.create(node.config())) {
            for (int job = 0; job < JOBS; job++) {
                producer.send(ProducerRecord.of(TOPIC, null, ("job " + job).getBytes(UTF_8)))
                        .join();
            }
        }
        try (ShareConsumer worker = worker(node)) {
            for (ShareRecord job : takeAll(worker)) {
                long offset = job.record().offset();
                worker.acknowledge(
                        job,
                        offset == REJECTED
                                ? Acknowledgement.REJECT
                                : ACCEPTED.contains(offset) ? Acknowledgement.ACCEPT : Acknowledgement.RELEASE);
            }
            worker.commitSync();
        }
        ProcessCluster.await(
                "the dead letter", SingleNode.LIMIT, () -> !deadLetters(node).isEmpty());
    }

    /** The unfinished jobs with their delivery counts, and the dead letters. It uses up one delivery of each job. */
    static List<String> contents(SingleNode node) {
        List<String> lines = new ArrayList<>();
        try (ShareConsumer worker = worker(node)) {
            takeAll(worker)
                    .forEach(job ->
                            lines.add(new String(job.record().value(), UTF_8) + ", delivery " + job.deliveryCount()));
        }
        lines.addAll(deadLetters(node));
        return lines;
    }

    private static List<String> deadLetters(SingleNode node) {
        return SampleData.records(node, DEAD_LETTERS).stream()
                .map(letter -> "dead letter of " + new String(letter.value(), UTF_8))
                .toList();
    }

    private static ShareConsumer worker(SingleNode node) {
        ShareConsumer worker = ShareConsumer.create(node.config().with("group.id", GROUP));
        worker.subscribe(List.of(TOPIC));
        return worker;
    }

    /** Polls until the last job has arrived, which is never finished. */
    private static List<ShareRecord> takeAll(ShareConsumer worker) {
        List<ShareRecord> jobs = new ArrayList<>();
        ProcessCluster.await("the last job", SingleNode.LIMIT, () -> {
            jobs.addAll(worker.poll(Duration.ofMillis(200)));
            return jobs.stream().anyMatch(job -> job.record().offset() == JOBS - 1);
        });
        jobs.sort(Comparator.comparingLong(job -> job.record().offset()));
        return jobs;
    }
}
