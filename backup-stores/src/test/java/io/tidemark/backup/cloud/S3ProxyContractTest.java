// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.gaul.s3proxy.BlobStores;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
    void anObjectLockIsNotAPermissionError() throws IOException {
        String error = "<Error><Code>AccessDenied</Code><Message>Protected by object lock.</Message></Error>";
        withFaults(
                "",
                locked -> assertFails(Kind.LOCKED, () -> locked.delete("a")),
                FaultyProxy.reply("403 Forbidden", error));
    }
}
