// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.record.Compression;
import io.tidemark.v1.FetchRequest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class FetchLinkTest extends ConsumerFixture {
    private void readOneByOne(Consumer consumer, int count) {
        for (int i = 0; i < count; i++) {
            append(FIRST, Compression.NONE, i, i + 1);
            assertThat(pollUntil(consumer, 1)).containsExactly(Integer.toString(i));
        }
    }

    @Test
    void theFetchesFromOneBrokerShareACall() {
        try (Consumer consumer = Consumer.create(config())) {
            consumer.assign(List.of(FIRST));

            readOneByOne(consumer, 10);

            // A very slow run replaces its stream.
            assertThat(cluster.fetchCalls()).isLessThan(5);
        }
    }

    @Test
    void aFetchWithoutAResponseTimesOutAndTheNextUsesAnotherStream() {
        append(FIRST, Compression.NONE, 0, 1);
        cluster.ignoreFetches(true);
        try (Consumer consumer = Consumer.create(config().with("request.timeout.ms", "1000"))) {
            consumer.assign(List.of(FIRST));
            await().pollInSameThread().until(() -> consumer.poll(SHORT).isEmpty() && failedFetches(consumer) > 0);

            cluster.ignoreFetches(false);

            assertThat(pollUntil(consumer, 1)).containsExactly("0");
            await().until(() -> cluster.openFetchStreams() == 1);
        }
    }

    @Test
    void aSeekDoesNotGetTheResponseToTheFetchBeforeIt() {
        try (Consumer consumer = Consumer.create(config().with("fetch.max.wait.ms", "30000"))) {
            consumer.assign(List.of(FIRST));
            readOneByOne(consumer, 2);

            consumer.seek(FIRST, 0);
            append(FIRST, Compression.NONE, 2, 3);

            assertThat(pollUntil(consumer, 3)).containsExactly("0", "1", "2");
        }
    }

    @Test
    void theStreamToAFormerLeaderIsClosed() {
        try (Consumer consumer = Consumer.create(config())) {
            consumer.assign(List.of(FIRST));
            readOneByOne(consumer, 1);

            cluster.moveLeader(FIRST);
            readOneByOne(consumer, 2);

            assertThat(cluster.fetchCalls()).isGreaterThanOrEqualTo(2);
            await().until(() -> cluster.openFetchStreams() == 1);
        }
    }

    @Test
    void anOldStreamIsReplacedBetweenFetches() throws Exception {
        FetchRequest request = FetchRequest.getDefaultInstance();
        try (Connections connections = Connections.of(config())) {
            FetchLink link = new FetchLink(connections.channel(cluster.address(1), Lane.FETCH));
            link.fetch(request, 0).get();
            link.fetch(request, FetchLink.STREAM_AGE_MAX_MS - 1).get();
            assertThat(cluster.fetchCalls()).isEqualTo(1);

            link.fetch(request, FetchLink.STREAM_AGE_MAX_MS).get();

            assertThat(cluster.fetchCalls()).isEqualTo(2);
            await().until(() -> cluster.openFetchStreams() == 1);
        }
    }

    private static long failedFetches(Consumer consumer) {
        return Objects.requireNonNull(consumer.metrics().get("fetch-error-total"));
    }
}
