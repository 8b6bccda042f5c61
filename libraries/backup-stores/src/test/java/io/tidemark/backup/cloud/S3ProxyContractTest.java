// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.gaul.s3proxy.BlobStores;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class S3ProxyContractTest extends CloudContract {
    private S3Proxy proxy;

    @BeforeAll
    void start() throws Exception {
        proxy = S3Proxy.builder()
                .blobStore(BlobStores.create("transient", new Properties()))
                .awsAuthentication(AuthenticationType.AWS_V4, Loopback.ACCOUNT, Loopback.SECRET)
                .endpoint(URI.create("http://127.0.0.1:0"))
                .build();
        proxy.start();
        try (var client = S3Connection.open(server().bucket())) {
            client.createBucket(create -> create.bucket(Loopback.BUCKET));
        }
    }

    @AfterAll
    void stop() throws Exception {
        proxy.stop();
    }

    @Override
    Loopback server() {
        return new Loopback("s3", proxy.getPort());
    }

    @Test
    void uploadsUseOnlyTheChecksumThatCompatibleStoresAccept() throws IOException {
        AtomicReference<String> upload = new AtomicReference<>("");
        withFaults("", observed -> observed.createIfAbsent("a", CONTENT), (request, server) -> {
            upload.set(request.toLowerCase(Locale.ROOT));
            return server.send(request);
        });

        assertThat(upload.get())
                .contains("content-md5:", "content-length: 5000")
                .doesNotContain("checksum", "chunked", "trailer");
    }

    @Test
    void aDeleteMarkerShowsThatTheDataRemains() throws IOException {
        store.delete("a");
        assertThat(store.keepsDeletedVersions()).isFalse();
        withFaults(
                "",
                versioned -> {
                    versioned.delete("a");
                    assertThat(versioned.keepsDeletedVersions()).isTrue();
                },
                FaultyProxy.reply("204 No Content\r\nx-amz-delete-marker: true", ""));
    }

    @Test
    void aServerThatRejectsTheConditionWorksOnlyWithASingleWriter() throws IOException {
        FaultyProxy.Fault rejecting =
                (request, server) -> request.toLowerCase(Locale.ROOT).contains("if-none-match:")
                        ? FaultyProxy.reply("501 Not Implemented", "").respond(request, server)
                        : server.send(request);
        try (FaultyProxy faults = new FaultyProxy(
                        server().port(), Collections.nCopies(1000, rejecting).toArray(FaultyProxy.Fault[]::new));
                ObjectStore limited = new Loopback("s3", faults.port()).open(Loopback.BUCKET + "/" + name, "")) {
            assertThatThrownBy(() -> Repository.openOrCreate(limited, null, "east", false))
                    .hasMessageContaining("--single-writer");

            RepositoryWriter.begin(Repository.openOrCreate(limited, null, "east", true), Author.Role.BACKUP, 0);

            assertThat(limited.createIfAbsent("config", CONTENT)).isFalse();
            assertThat(Repository.open(store, null).state().commit()).isEqualTo(1);
        }
    }

    @Test
    void aSkewedClockIsCorrectedAndTheRequestRepeated() throws IOException {
        AtomicReference<String> repeated = new AtomicReference<>("");
        withFaults(
                "",
                skewed -> skewed.delete("a"),
                FaultyProxy.reply(
                        "403 Forbidden\r\nDate: Mon, 15 Jun 2020 12:00:00 GMT",
                        "<Error><Code>RequestTimeTooSkewed</Code></Error>"),
                (request, server) -> {
                    repeated.set(request);
                    return FaultyProxy.reply("204 No Content", "").respond(request, server);
                });

        assertThat(repeated.get()).containsIgnoringCase("x-amz-date: 20200615T");
    }

    @Test
    @Tag("full")
    void aLongSeriesOfServerErrorsIsOutlastedWithAWarning() throws IOException {
        List<String> warnings = new ArrayList<>();
        withFaults(
                "",
                busy -> {
                    busy.onRetry(warnings::add);
                    assertThat(busy.find("a")).isEmpty();
                },
                Collections.nCopies(7, FaultyProxy.reply("503 Slow Down", "")).toArray(FaultyProxy.Fault[]::new));

        assertThat(warnings).first().asString().contains("HTTP 503", "Retrying");
    }

    @Test
    void anObjectLockIsNotAPermissionError() throws IOException {
        String error = "<Error><Code>AccessDenied</Code><Message>Protected by object lock.</Message></Error>";
        withFaults(
                "",
                locked -> assertFails(Kind.LOCKED, () -> locked.delete("a")),
                FaultyProxy.reply("403 Forbidden", error));
    }
}
