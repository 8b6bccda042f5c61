// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** SeaweedFS from {@code build/install-store-servers}: an S3 server with TLS, one user and the bucket {@code logs}, on loopback. */
final class SeaweedServer implements AutoCloseable {
    static final String KEY_ID = "tidemark";
    static final String SECRET = "a-secret-of-this-test";

    private static final Path WEED = Path.of(
            System.getenv()
                    .getOrDefault(
                            "STORE_SERVERS_DIR", System.getProperty("user.home") + "/.cache/tidemark/store-servers"),
            "bin",
            "weed");

    private final Path directory;
    private final List<Integer> ports = FreePorts.take(8);
    private final Process process;

    SeaweedServer(Path directory) throws IOException, GeneralSecurityException {
        assumeTrue(Files.isExecutable(WEED), "Run build/install-store-servers to install SeaweedFS");
        this.directory = Files.createDirectories(directory);
        CertificateAuthority authority = CertificateAuthority.create("store", Validity.days(Validity.DEFAULT_CA_DAYS));
        authority
                .issueServer(List.of("127.0.0.1"), Validity.days(Validity.DEFAULT_DAYS))
                .write(directory.resolve("s3.crt"), directory.resolve("s3.key"));
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("store", authority.certificate());
        try (OutputStream out = Files.newOutputStream(directory.resolve("trust.jks"))) {
            trusted.store(out, "public".toCharArray());
        }
        Files.writeString(
                directory.resolve("users.json"),
                "{\"identities\": [{\"name\": \"broker\", \"actions\": [\"Read\", \"Write\", \"List\"], \"credentials\":"
                        + " [{\"accessKey\": \"" + KEY_ID + "\", \"secretKey\": \"" + SECRET + "\"}]}]}");
        List<String> words = new ArrayList<>(List.of(WEED.toString(), "-logtostderr"));
        words.addAll(List.of(
                ("server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64"
                                + " -volume.max=30 -filer.localSocket=filer.sock -s3 -s3.localSocket=s3.sock -s3.port.iceberg=0"
                                + " -s3.config=users.json -s3.cert.file=s3.crt -s3.key.file=s3.key")
                        .split(" ", -1)));
        Iterator<Integer> free = ports.iterator();
        for (String part : List.of("s3", "filer", "master", "volume")) {
            words.add("-" + part + ".port=" + free.next());
            words.add("-" + part + ".port.grpc=" + free.next());
        }
        ProcessBuilder builder = new ProcessBuilder(words).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        process = builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /** Waits for the server, and creates the bucket as a directory of its filer. */
    void awaitReady() {
        HttpRequest create = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + "/buckets/logs/"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpClient http = HttpClient.newHttpClient();
        await().atMost(Duration.ofSeconds(90)).ignoreExceptions().untilAsserted(() -> {
            new Socket(InetAddress.getLoopbackAddress(), ports.get(0)).close();
            assertThat(http.send(create, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .as(Distribution.text(directory.resolve("log")))
                    .isEqualTo(201);
        });
    }

    String url() {
        return "s3://logs/tier?region=us-east-1&endpoint=https://127.0.0.1:" + ports.get(0);
    }

    /** Explicit credentials and trust in the server's certificate. */
    Map<String, String> environment(String secret) {
        return Map.of(
                "AWS_ACCESS_KEY_ID",
                KEY_ID,
                "AWS_SECRET_ACCESS_KEY",
                secret,
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "TIDEMARK_JVM_OPTIONS",
                "-Xmx256m -XX:MaxDirectMemorySize=128m -XX:TieredStopAtLevel=1 -Djavax.net.ssl.trustStore="
                        + directory.resolve("trust.jks"));
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
