// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.UserChange;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** With every logger of SLF4J and of java.util.logging at its lowest level, neither a client nor a node logs a secret. */
class SecretsInLogsTest {
    private static final String PASSWORD = "right-horse-battery";
    private static final String WRONG = "wrong-horse-battery";

    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger own = (Logger) LoggerFactory.getLogger("io.tidemark");
    private final Level rootLevel = root.getLevel();
    private final Level ownLevel = own.getLevel();
    private final Appender<ILoggingEvent> console = root.getAppender("console");
    private final java.util.logging.Logger grpc = java.util.logging.Logger.getLogger("io.grpc");
    private final java.util.logging.Logger ratis = java.util.logging.Logger.getLogger("org.apache.ratis");

    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLoggerName() + " " + event.getFormattedMessage()
                    + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };

    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            lines.add(record.getLoggerName() + " " + new SimpleFormatter().format(record));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void logEverything() {
        appender.start();
        root.detachAppender(console);
        root.addAppender(appender);
        root.setLevel(Level.TRACE);
        own.setLevel(Level.TRACE);
        for (var logger : List.of(grpc, ratis)) {
            logger.setLevel(java.util.logging.Level.ALL);
            logger.addHandler(handler);
        }
    }

    @AfterEach
    void logAsBefore() {
        for (var logger : List.of(grpc, ratis)) {
            logger.setLevel(null);
            logger.removeHandler(handler);
        }
        own.setLevel(ownLevel);
        root.setLevel(rootLevel);
        root.detachAppender(appender);
        root.addAppender(console);
    }

    @Test
    void passwordsTokensAndVerifiersAreNeverLogged(@TempDir Path directory) throws Exception {
        var verifier = ScramVerifiers.fromPassword(ScramMechanism.SCRAM_MECHANISM_SHA_256, PASSWORD);
        String token;
        try (LoginCluster node = new LoginCluster(directory, Map.of());
                Admin admin = Admin.create(node.cluster.clientConfig())) {
            admin.security()
                    .alterUsers(List.of(UserChange.newBuilder()
                            .setName("alice")
                            .addSet(verifier)
                            .build()));
            token = node.token("alice", "tidemark", 3_600);
            useNativeClient(node, token);
            Map.of("PLAIN", PASSWORD, "SCRAM-SHA-256", PASSWORD, "OAUTHBEARER", token)
                    .forEach((mechanism, secret) -> useKafkaClient(node.kafka(mechanism, secret)));
            assertThat(node.get("https", "/state", LoginCluster.basic("alice", PASSWORD)))
                    .startsWith("200");
            assertThat(node.get("https", "/state", LoginCluster.basic("alice", WRONG)))
                    .startsWith("401");
        }

        List<String> secrets = Stream.of(
                        spellings(ByteString.copyFromUtf8(PASSWORD)),
                        spellings(ByteString.copyFromUtf8(WRONG)),
                        spellings(ByteString.copyFromUtf8(token.substring(token.lastIndexOf('.') + 1))),
                        spellings(verifier.getStoredKey().substring(0, 9)),
                        spellings(verifier.getServerKey().substring(0, 9)),
                        Stream.of(LoginCluster.basic("alice", PASSWORD), LoginCluster.basic("alice", WRONG)))
                .flatMap(each -> each)
                .toList();
        assertThat(lines).anyMatch(line -> line.startsWith("org.apache.ratis"));
        assertThat(lines.stream()
                        .filter(line -> secrets.stream().anyMatch(line::contains))
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .distinct())
                .as("loggers that printed a secret")
                .isEmpty();
    }

    private static void useNativeClient(LoginCluster node, String token) {
        ClientConfig password = node.cluster.security().passwordConfig("alice", PASSWORD);
        ClientConfig bearer = node.cluster.security().anonymousConfig().withTokenSupplier(() -> token);
        for (ClientConfig config : List.of(password, bearer)) {
            LoggerFactory.getLogger("application").info("Connecting with {}", config);
            try (Producer producer = Producer.create(config)) {
                producer.send(ProducerRecord.of(LoginCluster.TOPIC, null, new byte[1]))
                        .join();
            }
        }
        try (Admin refused = Admin.create(node.cluster.security().passwordConfig("alice", WRONG))) {
            assertThatThrownBy(refused::describeCluster).isInstanceOf(TidemarkException.class);
        }
    }

    private static void useKafkaClient(Map<String, Object> settings) {
        try (var admin = org.apache.kafka.clients.admin.Admin.create(settings)) {
            admin.listTopics().names().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static Stream<String> spellings(ByteString secret) {
        return Stream.of(
                secret.toString(UTF_8),
                TextFormat.escapeBytes(secret),
                HexFormat.of().formatHex(secret.toByteArray()),
                Base64.getEncoder().withoutPadding().encodeToString(secret.toByteArray()));
    }
}
