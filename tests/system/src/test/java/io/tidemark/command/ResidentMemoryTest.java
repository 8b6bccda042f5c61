// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.ratis.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A TLS node fits the smallest memory for which the launcher chooses each size of heap. The whole heap is touched at the start, so the
 * result holds for any load on it. Mapped files do not count, because the kernel reclaims them.
 */
@Tag("full")
@Timeout(900)
class ResidentMemoryTest {
    private static final String TOPIC = "load";
    private static final String AT_THE_LIMIT = "fair share of this node's connections";
    private static final int PARTITIONS = 8;
    private static final int RECORD_BYTES = 900_000;
    private static final int RECORDS = 200;
    private static final short FETCH_VERSION = 11;
    private static final short PRODUCE_VERSION = 7;
    private static final int CONNECTIONS_MAX = 8_000;

    private final Path directory;
    private final Distribution distribution = Distribution.built();
    private final List<Integer> ports = FreePorts.take(2);
    private final List<Socket> crowd = new ArrayList<>();
    private final LongAccumulator peakMib = new LongAccumulator(Math::max, 0);
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();

    ResidentMemoryTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stop() throws IOException {
        sampler.shutdownNow();
        disconnect();
    }

    @ParameterizedTest
    @ValueSource(ints = {448, 1792})
    void aNodeWithAllItsConnectionsStalledOrBusyStaysBelowItsLimit(int limitMib) throws Exception {
        Process node = start(limitMib);
        try {
            Future<?> sampling = sampler.scheduleWithFixedDelay(
                    () -> peakMib.accumulate(anonymousMib(node)), 0, 100, TimeUnit.MILLISECONDS);
            Polling.await().atMost(Duration.ofMinutes(3)).until(() -> log().contains("ready: node 1 serves"));
            writeAndRead();
            List<Socket> connections = connectUpToTheLimit();
            long held = descriptors(node);
            stall(connections);
            // The node closes stalled connections only once they compete for a full budget, or after half a minute.
            Polling.await().atMost(Duration.ofMinutes(3)).until(() -> descriptors(node) < held * 9 / 10);
            disconnect();
            writeAndRead();

            String result = "peak of %s MiB within %d MiB, with %d descriptors".formatted(peakMib, limitMib, held);
            System.out.println(result);
            assertThat(sampling.isDone()).as(log()).isFalse();
            assertThat(peakMib.get()).as(result).isBetween(1L, limitMib * 95L / 100);
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private void disconnect() throws IOException {
        for (Socket socket : crowd) {
            socket.close();
        }
    }

    private static long descriptors(Process node) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc", String.valueOf(node.pid()), "fd"))) {
            return open.count();
        }
    }

    private Process start(int limitMib) throws IOException {
        run("cert", "init");
        run("cert", "node", "1", "--host", "127.0.0.1");
        Files.writeString(directory.resolve("node.properties"), """
                node.id=1
                cluster.id=AAAAAAAAAAAAAAAAAAAAAQ
                listeners=127.0.0.1:%1$d
                controller.listener=127.0.0.1:%2$d
                controller.quorum.voters=1@127.0.0.1:%2$d:%1$d
                metrics.listener=
                log.dirs=data
                auto.create.topics.enable=true
                default.replication.factor=1
                num.partitions=%3$d
                ssl.certificate.location=certs/node-1.pem
                ssl.ca.location=certs/node-ca.crt
                """.formatted(ports.get(0), ports.get(1), PARTITIONS));
        run("format", "--config", "node.properties");
        String options = "-XX:MaxRAM=" + limitMib + "m -XX:+AlwaysPreTouch -Djava.io.tmpdir=" + directory;
        return distribution
                .command(
                        directory,
                        Map.of("TIDEMARK_JVM_OPTIONS", options),
                        List.of("server", "--config", "node.properties"))
                .start();
    }

    private void run(String... words) {
        Distribution.Ended ended = distribution.run(directory, Map.of(), List.of(words));
        assertThat(ended.exitCode()).as(ended.err()).isZero();
    }

    private String log() throws IOException {
        return Distribution.text(directory.resolve("out")) + Distribution.text(directory.resolve("err"));
    }

    private static long anonymousMib(Process node) {
        try {
            String status = Files.readString(Path.of("/proc", String.valueOf(node.pid()), "status"));
            return Long.parseLong(status.replaceFirst("(?s).*RssAnon:\\s*(\\d+) kB.*", "$1")) >> 10;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, Object> client() {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + ports.get(0),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("certs/node-ca.crt").toString(),
                "key.serializer",
                ByteArraySerializer.class,
                "value.serializer",
                ByteArraySerializer.class,
                "key.deserializer",
                ByteArrayDeserializer.class,
                "value.deserializer",
                ByteArrayDeserializer.class));
    }

    private void writeAndRead() throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(client())) {
            for (int i = 0; i < RECORDS; i++) {
                sent.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, new byte[RECORD_BYTES])));
            }
        }
        Map<TopicPartition, Long> first = new HashMap<>();
        for (Future<RecordMetadata> each : sent) {
            first.putIfAbsent(
                    new TopicPartition(TOPIC, each.get().partition()),
                    each.get().offset());
        }
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(client())) {
            consumer.assign(first.keySet());
            first.forEach(consumer::seek);
            int read = 0;
            while (read < RECORDS) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
            assertThat(read).isEqualTo(RECORDS);
        }
    }

    private List<Socket> connectUpToTheLimit() throws IOException {
        SSLContext tls;
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new ProducerConfig(client()).values());
            tls = factory.sslContext();
        }
        List<Socket> admitted = new ArrayList<>();
        while (crowd.size() < CONNECTIONS_MAX && !log().contains(AT_THE_LIMIT)) {
            Socket socket = new Socket();
            crowd.add(socket);
            socket.setReceiveBufferSize(4096);
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(0)));
            Socket secured = tls.getSocketFactory().createSocket(socket, "127.0.0.1", ports.get(0), false);
            try {
                secured.getOutputStream().write(frame(new ApiVersionsRequest.Builder().build((short) 0)));
                DataInputStream in = new DataInputStream(secured.getInputStream());
                in.readFully(new byte[in.readInt()]);
            } catch (IOException closed) {
                break;
            }
            admitted.add(secured);
        }
        assertThat(log()).contains(AT_THE_LIMIT);
        return admitted;
    }

    /** Half of the connections ask for a large response and never read it. The others send only the start of a large request. */
    private static void stall(List<Socket> connections) throws IOException {
        var wanted = new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.empty());
        byte[] fetch = frame(
                FetchRequest.Builder.forConsumer(FETCH_VERSION, 500, 1, Map.of(new TopicPartition(TOPIC, 0), wanted))
                        .build(FETCH_VERSION));
        byte[] begun = ByteBuffer.allocate(32 << 10)
                .putInt(RECORD_BYTES)
                .putShort(ApiKeys.PRODUCE.id)
                .putShort(PRODUCE_VERSION)
                .array();
        for (int i = 0; i < connections.size(); i++) {
            try {
                connections.get(i).getOutputStream().write(i % 2 == 0 ? fetch : begun);
            } catch (IOException closedByTheNode) {
                connections.get(i).close();
            }
        }
    }

    private static byte[] frame(AbstractRequest request) {
        ByteBuffer bytes =
                request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "crowd", 1));
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }
}
