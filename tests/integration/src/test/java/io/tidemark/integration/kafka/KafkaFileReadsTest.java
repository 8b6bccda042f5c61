// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Large batches go from their files to plaintext Kafka connections. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class KafkaFileReadsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(1);
    private static final int VERSION = 12;

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    /** Each value has its own batch. */
    private static List<String> fill(String topic, int batches) throws Exception {
        List<String> values = IntStream.range(0, batches)
                .mapToObj(i -> ("value " + i + ";").repeat(30_000))
                .toList();
        try (Admin admin = Admin.create(CLUSTER.clientConfig());
                var producer = DataClients.producer(CLUSTER.bootstrapServers(), Map.of())) {
            admin.createTopic(topic, 1, 1, Map.of());
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
        return values;
    }

    private static Path segmentOf(String topic) throws IOException {
        try (Stream<Path> logs = Files.list(CLUSTER.dataDirectory(1).resolve("topics"));
                Stream<Path> files = Files.list(
                        logs.filter(log -> log.getFileName().toString().startsWith(topic))
                                .findFirst()
                                .orElseThrow())) {
            return files.filter(file -> file.toString().endsWith(".cq4"))
                    .findFirst()
                    .orElseThrow()
                    .toRealPath();
        }
    }

    /** The log's own descriptors are writable, which the permissions of their links show. */
    private static boolean isBeingSent(Path segment) throws IOException {
        try (Stream<Path> links = Files.list(Path.of("/proc/self/fd"))) {
            for (Path link : links.toList()) {
                try {
                    if (Files.readSymbolicLink(link).toString().startsWith(segment.toString())
                            && !Files.getPosixFilePermissions(link, NOFOLLOW_LINKS)
                                    .contains(OWNER_WRITE)) {
                        return true;
                    }
                } catch (NoSuchFileException closed) {
                    // Another thread has closed it.
                }
            }
            return false;
        }
    }

    private static FetchRequestData fetchAll(String topic, long offset) {
        FetchRequestData request = KafkaSocket.fetchRequest(topic, Uuid.ZERO_UUID, offset);
        request.topics().get(0).partitions().get(0).setPartitionMaxBytes(50 << 20);
        return request;
    }

    /** Does not check the checksums. */
    private static List<String> valuesOf(FetchResponseData.PartitionData partition) {
        List<String> values = new ArrayList<>();
        FetchResponse.recordsOrFail(partition).records().forEach(record -> values.add(Utils.utf8(record.value())));
        return values;
    }

    @Test
    void aStalledConsumerGetsItsResponseAfterTheTopicIsDeleted() throws Exception {
        List<String> values = fill("stalled", 40);
        Path segment = segmentOf("stalled");
        URI address = URI.create("kafka://" + CLUSTER.address(1));
        try (Socket socket = new Socket();
                Admin admin = Admin.create(CLUSTER.clientConfig())) {
            socket.setReceiveBufferSize(8 << 10);
            socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
            KafkaSocket consumer = new KafkaSocket(socket);
            consumer.send(KafkaSocket.frame(VERSION, fetchAll("stalled", 0)));
            DataClients.await(() -> isBeingSent(segment));

            admin.alterConfigs("stalled", Map.of("delete.grace.ms", "0"), List.of());
            admin.deleteTopic("stalled");
            DataClients.await(() -> !Files.exists(segment));
            FetchResponseData response = consumer.receive(VERSION, new FetchResponseData());

            List<String> received =
                    valuesOf(response.responses().get(0).partitions().get(0));
            assertThat(received).isNotEmpty();
            assertThat(received.equals(values.subList(0, received.size()))).isTrue();
            DataClients.await(() -> !isBeingSent(segment));
        }
    }

    @Test
    void aBatchWithAFlippedByteIsNotServedEvenIfItWasServedBefore() throws Exception {
        List<String> values = fill("flipped", 4);
        try (KafkaSocket consumer = new KafkaSocket(CLUSTER.address(1));
                RandomAccessFile file =
                        new RandomAccessFile(segmentOf("flipped").toFile(), "rw")) {
            assertThat(valuesOf(consumer.fetch(VERSION, fetchAll("flipped", 0))).equals(values))
                    .isTrue();
            byte[] start = new byte[1 << 20];
            file.readFully(start);
            file.seek(new String(start, ISO_8859_1).indexOf("value 2;") + 100_000);
            file.write('!');

            assertThat(valuesOf(consumer.fetch(VERSION, fetchAll("flipped", 0))).equals(values.subList(0, 2)))
                    .isTrue();
            FetchResponseData.PartitionData corrupt = consumer.fetch(VERSION, fetchAll("flipped", 2));
            assertThat(Errors.forCode(corrupt.errorCode())).isNotEqualTo(Errors.NONE);
            assertThat(valuesOf(corrupt)).isEmpty();
        }
    }
}
