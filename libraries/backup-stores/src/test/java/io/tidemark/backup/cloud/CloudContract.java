// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.cloud.FaultyProxy.Fault;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store contract, plus network faults and wrong settings. */
abstract class CloudContract extends StoreContract {
    private static final Fault BUSY = FaultyProxy.reply("503 Service Unavailable", "");

    abstract Loopback server();

    @Override
    ObjectStore open(String storeName) {
        return server().open(Loopback.BUCKET + "/" + storeName, "");
    }

    @Test
    void aWriterRecognisesItsOwnObjectAfterALostReply() throws IOException {
        // The first read-back fails too, so the retried upload collides with the first one.
        withFaults(
                "", faulty -> assertThat(faulty.createIfAbsent("a", CONTENT)).isTrue(), CloudContract::loseReply, BUSY);
    }

    @Test
    void aLostRefusalIsNotMistakenForSuccess() throws IOException {
        store.createIfAbsent("a", new byte[1]);
        withFaults("", faulty -> assertThat(faulty.createIfAbsent("a", CONTENT)).isFalse(), CloudContract::loseReply);
    }

    @Test
    void anUploadCorruptedInTransitIsRepeated() throws IOException {
        String original = new String(CONTENT, 100, 8, StandardCharsets.ISO_8859_1);
        withFaults(
                "",
                faulty -> faulty.createIfAbsent("a", CONTENT),
                (request, server) -> server.send(request.replace(original, "corrupt!")));

        assertThat(store.get("a")).isEqualTo(CONTENT);
    }

    @Test
    void aTruncatedDownloadIsRepeated() throws IOException {
        store.createIfAbsent("a", CONTENT);
        withFaults(
                "", faulty -> assertThat(faulty.get("a")).isEqualTo(CONTENT), (request, server) -> server.send(request)
                        .substring(0, 3000));
    }

    @Test
    void aTruncatedListingIsRepeated() throws IOException {
        store.createIfAbsent("a", CONTENT);
        withFaults(
                "",
                faulty -> assertThat(faulty.list("", null, 5).entries()).hasSize(1),
                (request, server) -> server.send(request).replaceFirst("(?s)\r\n\r\n.*", "\r\n\r\n"));
    }

    @Test
    @Tag("full")
    void aStalledRequestTimesOutAndIsRepeated() throws IOException {
        withFaults(
                "&timeout=2",
                faulty -> assertThat(faulty.createIfAbsent("a", CONTENT)).isTrue(),
                (request, server) -> {
                    new CountDownLatch(1).await();
                    return "";
                });
    }

    @Test
    void anOutageIsNotAMissingObject() throws IOException {
        withFaults("&attempts=1", faulty -> assertFails(Kind.UNAVAILABLE, () -> faulty.find("a")), BUSY);
    }

    @Test
    void aFullStoreFailsWithoutARetry() throws IOException {
        withFaults(
                "",
                faulty -> assertFails(Kind.FULL, () -> faulty.createIfAbsent("a", CONTENT)),
                FaultyProxy.reply("507 Insufficient Storage", ""));
    }

    @Test
    void aMissingBucketIsNotAnEmptyRepository() {
        assertEveryCallFails(Kind.MISCONFIGURED, server().open("missing", ""));
    }

    @Test
    void aWriterStopsWhenItsBucketIsEmptied() {
        RepositoryWriter writer =
                RepositoryWriter.begin(Repository.openOrCreate(store, null, "east", true), Author.Role.BACKUP, 1);
        writer.confirm();
        store.forEach("", entry -> store.delete(entry.key()));

        assertThatThrownBy(writer::confirm).hasMessageContaining("emptied");
        assertThatThrownBy(() -> writer.commit(state -> Change.NONE)).hasMessageContaining("emptied");
        assertThat(store.list("", null, 1).entries()).isEmpty();
    }

    @Test
    void wrongCredentialsAreDenied() {
        assertEveryCallFails(
                Kind.DENIED, new Loopback(server().scheme(), server().port(), "d3Jvbmch").open(Loopback.BUCKET, ""));
    }

    void withFaults(String options, Consumer<ObjectStore> test, Fault... faults) throws IOException {
        try (FaultyProxy proxy = new FaultyProxy(server().port(), faults);
                ObjectStore faulty =
                        new Loopback(server().scheme(), proxy.port()).open(Loopback.BUCKET + "/" + name, options)) {
            test.accept(faulty);
            assertThat(proxy.faultsLeft()).isZero();
        }
    }

    private static String loseReply(String request, FaultyProxy.Server server) throws IOException {
        server.send(request);
        return "";
    }

    private static void assertEveryCallFails(Kind kind, ObjectStore broken) {
        try (broken) {
            assertFails(kind, () -> broken.find("a"));
            assertFails(kind, () -> broken.list("", null, 1));
            assertFails(kind, () -> broken.createIfAbsent("a", CONTENT));
        }
    }
}
