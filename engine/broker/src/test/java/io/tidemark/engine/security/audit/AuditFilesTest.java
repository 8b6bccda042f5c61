// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.Polling;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterUsersRequest;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.ElectLeadersRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class AuditFilesTest {
    private static final RequestContext ALICE =
            new RequestContext(Principal.user("alice"), "grpc", "10.0.0.1:5", "a\n\"b");
    private static final Message REQUEST =
            DeleteTopicRequest.newBuilder().setName("orders").build();

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final Path directory;
    private final Path changes;

    AuditFilesTest(@TempDir Path temp) {
        directory = temp.resolve("audit");
        changes = directory.resolve("changes.jsonl");
    }

    private AuditFiles open() throws IOException {
        return new AuditFiles(
                new AuditFiles.Settings(directory, 4_096, 3),
                1,
                Clock.system(),
                registry.counter("denied"),
                registry.counter("dropped"),
                ShareRefusals.NONE);
    }

    /** Closing waits only two seconds, and denials are written after the fsync of the changes. */
    private static void awaitText(Path file, String text) throws IOException {
        Polling.await()
                .ignoreExceptionsInstanceOf(Exception.class)
                .untilAsserted(() -> assertThat(Files.readString(file)).contains(text));
    }

    @Test
    void producerIdsHaveTheirOwnFileAndLimit() throws IOException {
        try (AuditFiles audit = open()) {
            audit.producerIdGranted(ALICE, 4711, "billing");
            audit.writeGrants();
            assertThat(directory.resolve("producers.jsonl"))
                    .content()
                    .contains("\"principal\":\"User:alice\"", "\"producer_id\":4711,\"transactional_id\":\"billing\"");

            for (int id = 0; id <= PendingEvents.GRANTS_MAX; id++) {
                audit.producerIdGranted(ALICE, id, "");
            }
            audit.changed(ALICE, "DeleteTopic", REQUEST, ErrorCode.ERROR_CODE_UNSPECIFIED);
            audit.writeChanges();
            audit.writeGrants();
        }

        assertThat(changes).content().hasLineCount(1).contains("DeleteTopic");
        assertThat(registry.counter("dropped").count()).isPositive();
    }

    @Test
    void denialsAreDroppedBeforeTheyFillTheVolumeAndChangesAreStillWritten() throws Exception {
        Files.createDirectories(directory);
        assumeTrue(run("mount -t tmpfs -o size=64m tmpfs \"$0\""), "this process may not mount a file system");
        try {
            Files.write(directory.resolve("other"), new byte[60 << 20]);
            AuditFiles audit = open();
            audit.loginFailed(ALICE, "wrong password");
            audit.changed(ALICE, "DeleteTopic", REQUEST, ERROR_CODE_UNSPECIFIED);
            audit.writeDenials();
            audit.writeChanges();

            assertThat(directory.resolve("denials.jsonl")).isEmptyFile();
            assertThat(registry.counter("dropped").count()).isEqualTo(1);
            assertThat(changes).content().contains("DeleteTopic");
            audit.close();
        } finally {
            assertThat(run("umount -l \"$0\"")).isTrue();
        }
    }

    private boolean run(String script) throws Exception {
        return new ProcessBuilder("sh", "-c", script, directory.toString())
                        .start()
                        .waitFor()
                == 0;
    }

    @Test
    void aChangeIsOneLineWithoutSecrets() throws IOException {
        AlterUsersRequest.Builder users = AlterUsersRequest.newBuilder();
        ByteString secret = ByteString.copyFromUtf8("s3cret");
        users.addChangesBuilder()
                .setName("bob")
                .addSetBuilder()
                .setSalt(secret)
                .setStoredKey(secret)
                .setServerKey(secret);
        try (AuditFiles audit = open()) {
            audit.changed(ALICE, "AlterUsers", users.build(), ERROR_CODE_UNSPECIFIED);
            audit.changed(
                    ALICE,
                    "CreateMirror",
                    MirrorSpec.newBuilder()
                            .putClientConfigs("sasl.password", "s3cret")
                            .build(),
                    ERROR_CODE_UNSPECIFIED);
        }

        assertThat(changes)
                .content()
                .hasLineCount(2)
                .doesNotContain("s3cret")
                .contains(
                        "\"name\":\"bob\"",
                        "\"salt\":\"[hidden]\",\"stored_key\":\"[hidden]\",\"server_key\":\"[hidden]\"");
        JsonObject event =
                JsonParser.parseString(Files.readAllLines(changes).get(0)).getAsJsonObject();
        assertThat(Stream.of("principal", "host", "client_id", "outcome")
                        .map(key -> event.get(key).getAsString()))
                .containsExactly("User:alice", "10.0.0.1", "a\\n\"b", "OK");
    }

    @Test
    void controlCharactersStayEscapedAfterTheJsonIsParsed() throws IOException {
        String hostile = "a\u001b[2J\u009b" + (char) 0x202e;
        try (AuditFiles audit = open()) {
            audit.changed(
                    ALICE,
                    "DeleteTopic",
                    DeleteTopicRequest.newBuilder().setName(hostile).build(),
                    ERROR_CODE_UNSPECIFIED);
            audit.loginFailed(ALICE, hostile);
        }
        Path denials = directory.resolve("denials.jsonl");
        awaitText(denials, "login_failed");

        String escaped = "a\\u001b[2J\\u009b\\u202e";
        assertThat(JsonParser.parseString(Files.readString(denials))
                        .getAsJsonObject()
                        .get("reason")
                        .getAsString())
                .isEqualTo(escaped);
        assertThat(JsonParser.parseString(Files.readString(changes))
                        .getAsJsonObject()
                        .getAsJsonObject("request")
                        .get("name")
                        .getAsString())
                .isEqualTo(escaped);
    }

    @Test
    void secretsInRejectedConfigsAndAddressesAreHidden() {
        Message configs = AlterConfigsRequest.newBuilder()
                .putSet("retention.ms", "12345")
                .putSet("listener.name.a.ssl.keystore.key", "s3cret")
                .putSet("sasl.jaas.config", "s3cret")
                .putSet("SCRAM-SHA-256", "[password=s3cret]")
                .build();
        Message link = MirrorSpec.newBuilder()
                .setSource("kafka://bob:s3cret@east:9092")
                .build();

        assertThat(RequestJson.of(configs).toString())
                .contains("12345", "sasl.jaas.config")
                .doesNotContain("s3cret");
        assertThat(RequestJson.of(link).toString()).doesNotContain("s3cret");
    }

    @Test
    void failedLoginsDoNotHideADenialOfTheSameHost() {
        PendingEvents pending = new PendingEvents();
        for (int i = 0; i < 2_000; i++) {
            pending.addDenial(new PendingEvents.Denial(
                    new PendingEvents.Caller("User:guess" + i, "10.0.0." + i % 10, "grpc"), null, "wrong", true));
        }
        var denial = new PendingEvents.Denial(new PendingEvents.Caller(ALICE), Permission.TOPIC_READ, "payroll", true);
        pending.addDenial(denial);

        assertThat(pending.takeDenials().events())
                .hasSize(PendingEvents.LOGINS_MAX + 1)
                .anyMatch(event -> event.getKey().equals(denial));
    }

    @Test
    void aFloodOfDenialsHidesNeitherOtherHostsNorChanges() throws IOException {
        try (AuditFiles audit = open()) {
            for (int i = 0; i < 1_000; i++) {
                audit.denied(ALICE, Permission.TOPIC_READ, "same", true);
                audit.denied(ALICE, Permission.TOPIC_READ, i + "x".repeat(1_000), true);
            }
            audit.loginFailed(new RequestContext(Principal.user("bob"), "kafka", "10.0.0.2:5", ""), "wrong password");
            audit.changed(ALICE, "DeleteTopic", REQUEST, ERROR_CODE_UNSPECIFIED);
        }

        awaitText(directory.resolve("denials.jsonl"), "\"count\":873}");
        assertThat(directory.resolve("denials.jsonl"))
                .content()
                .hasLineCount(PendingEvents.DENIALS_PER_HOST_MAX + 2)
                .contains("\"count\":1000", "wrong password", "\"event\":\"dropped\",\"count\":873")
                .doesNotContain("x".repeat(400));
        assertThat(changes).content().contains("orders");
        assertThat(registry.counter("denied").count()).isEqualTo(2_000);
    }

    @Test
    void rotationKeepsTheNewestPrivateFiles() throws IOException {
        RotatingFile file = new RotatingFile(changes, 1, 3);
        for (String line : List.of("a", "b", "c", "d")) {
            file.append(List.of(line));
        }

        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).hasSize(3).allSatisfy(path -> assertThat(Files.getPosixFilePermissions(path))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------")));
        }
        assertThat(changes).hasContent("d");
        assertThat(directory.resolve("changes.jsonl.2")).hasContent("b");
    }

    @Test
    void aFailedWriteIsCountedAndMarkedOnALineOfItsOwn() throws IOException {
        try (AuditFiles audit = open()) {
            Files.delete(changes);
            Files.createSymbolicLink(changes, directory.resolve("missing/file"));
            audit.changed(ALICE, "DeleteTopic", REQUEST, ERROR_CODE_UNSPECIFIED);
            audit.writeChanges();
            Files.delete(changes);
            Files.writeString(changes, "{\"torn");
        }

        assertThat(registry.counter("dropped").count()).isEqualTo(1);
        assertThat(changes).content().startsWith("{\"torn\n{").contains("\"event\":\"dropped\",\"count\":1");
    }

    @Test
    void aLongListIsShortened() {
        Message request = ElectLeadersRequest.newBuilder()
                .addAllPartitions(Collections.nCopies(20_000, 1))
                .build();

        assertThat(RequestJson.of(request).toString()).contains("[4000 more]");
    }
}
