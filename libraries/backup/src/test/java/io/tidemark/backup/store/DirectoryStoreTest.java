// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Behaviour specific to directories. The contract of all stores is tested in the backup-stores module. */
class DirectoryStoreTest {
    @Test
    void readingCreatesNothing(@TempDir Path directory) {
        ObjectStore store = ObjectStores.open(directory.resolve("a/b").toString());

        assertThat(store.find("config")).isEmpty();
        assertThat(store.list("", null, 10).entries()).isEmpty();
        store.delete("config");

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aNewRepositoryIsPrivateToItsOwner(@TempDir Path directory) throws Exception {
        Path root = directory.resolve("repository");
        ObjectStores.open(root.toString()).createIfAbsent("config", new byte[] {1});

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root)))
                .isEqualTo("rwx------");
    }

    @Test
    void aWriteClosesAnExistingDirectoryAndGivesOthersNoPermission(@TempDir Path root) throws Exception {
        Files.setAttribute(root, "unix:mode", 0755);

        ObjectStores.open(root.toString()).createIfAbsent("packs/a/b", new byte[] {1});

        try (var written = Files.walk(root)) {
            assertThat(written).allSatisfy(path -> assertThat(permissions(path)).endsWith("------"));
        }
    }

    @Test
    void inASharedDirectoryOnlyTheStoresOwnEntriesAreClosed(@TempDir Path root) throws Exception {
        Files.setAttribute(root, "unix:mode", 01777);
        for (String name : List.of("packs", "foreign")) {
            Files.setAttribute(Files.createDirectory(root.resolve(name)), "unix:mode", 0755);
        }

        ObjectStores.open(root.toString()).createIfAbsent("packs/a", new byte[] {1});

        assertThat(permissions(root)).isEqualTo("rwxrwxrwx");
        assertThat(permissions(root.resolve("foreign"))).isEqualTo("rwxr-xr-x");
        assertThat(permissions(root.resolve("packs"))).isEqualTo("rwx------");
    }

    @Test
    void whatRootWritesBelongsToTheUserWhoWroteFirst(@TempDir Path root) throws Exception {
        assumeTrue(Files.getAttribute(root, "unix:uid").equals(0), "only root can write as another user");
        ObjectStores.open(root.toString()).createIfAbsent("config", new byte[] {1});
        try (var written = Files.walk(root)) {
            for (Path path : written.toList()) {
                Files.setAttribute(path, "unix:uid", 4711);
            }
        }

        ObjectStores.open(root.toString()).createIfAbsent("packs/a/b", new byte[] {1});
        ObjectStores.open(root.toString()).replace("config", new byte[] {2});

        try (var written = Files.walk(root)) {
            assertThat(written).allSatisfy(path -> assertThat(Files.getAttribute(path, "unix:uid"))
                    .isEqualTo(4711));
        }
    }

    @Test
    void aGroupThatWasGivenAccessKeepsIt(@TempDir Path root) throws Exception {
        Files.setAttribute(root, "unix:mode", 0750);
        String byUmask = permissions(Files.createFile(root.resolve("probe")));

        ObjectStores.open(root.toString()).createIfAbsent("a", new byte[] {1});

        assertThat(permissions(root)).isEqualTo("rwxr-x---");
        assertThat(permissions(root.resolve("a"))).isEqualTo(byUmask.substring(0, 6) + "---");
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aPathAndItsFileUriAreTheSameStore(@TempDir Path directory) {
        Path root = directory.resolve("my backups");
        ObjectStores.open(root.toString()).createIfAbsent("a/b", new byte[] {1});

        assertThat(ObjectStores.open(root.toUri().toString()).get("a/b")).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "s3:/bucket",
                "unknown://bucket",
                "file://relative/path",
                "s3://id:secret@a b",
                "s3:http://host/b",
                "s3:b/p",
                "sftp:me@host:backup",
                "me:secret@host:/backup",
                "host:backup",
                "~/backup",
                "~",
                "~me/backup",
                "$HOME/backup",
                " s3://b/p",
                " /mnt/backup",
                "'/mnt/backup'",
                "s3//b/p",
                "C:/backup",
                "\\\\host\\share"
            })
    void aMalformedUriNeverBecomesADirectory(String location) {
        assertThatThrownBy(() -> ObjectStores.open(location, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"./s3:b", "./~", "backups/10:30", "s3/prod", "/mnt/a:b"})
    void anUnambiguousPathIsADirectoryWithAnAbsoluteLocation(String location) {
        assertThat(ObjectStores.open(location, Map.of()).location())
                .isEqualTo(Path.of(location).toAbsolutePath().normalize().toString());
    }

    @Test
    void temporaryFilesOfAKilledWriterAreHiddenAndLaterDeleted(@TempDir Path directory) throws IOException {
        Path temporaries = Files.createDirectory(directory.resolve(".tmp"));
        Path abandoned = Files.createFile(temporaries.resolve(UUID.randomUUID().toString()));
        Path active = Files.createFile(temporaries.resolve(UUID.randomUUID().toString()));
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(1000));
        ObjectStore store = new DirectoryStore(directory);
        assertThat(store.list("", null, 10).entries()).isEmpty();

        store.createIfAbsent("config", new byte[1]);

        assertThat(temporaries.toFile().listFiles()).containsExactly(active.toFile());
    }

    @Test
    void writesSucceedWhileUnfinishedOnesAreDeleted(@TempDir Path directory) {
        ObjectStore store = new DirectoryStore(directory);
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 20; i++) {
                store.createIfAbsent("a/" + i, new byte[100_000]);
                store.replace("b/" + i, new byte[100_000]);
            }
        });

        for (int i = 0; i < 2_000 && !writes.isDone(); i++) {
            new DirectoryStore(directory).deleteUnfinished();
        }

        writes.join();
        assertThat(store.list("", null, 100).entries()).hasSize(40).allMatch(entry -> entry.sizeBytes() == 100_000);
    }

    @Test
    void aFileIsNotAStore(@TempDir Path directory) throws IOException {
        ObjectStore store = new DirectoryStore(Files.createFile(directory.resolve("file")));

        for (Runnable call : List.<Runnable>of(
                () -> store.get("a"), () -> store.list("", null, 1), () -> store.createIfAbsent("a", new byte[1]))) {
            assertThatThrownBy(call::run).isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.kind())
                    .isEqualTo(Kind.MISCONFIGURED));
        }
    }

    @Test
    void aFullDiskIsRecognisedInAnyLanguage(@TempDir Path directory) {
        IOException translated = new IOException("Kein Speicherplatz");
        Path file = directory.resolve("packs/a");

        assertThat(DirectoryStore.failure("write", file, Long.MAX_VALUE, translated)
                        .kind())
                .isEqualTo(Kind.FULL);
        assertThat(DirectoryStore.failure("write", file, 1, translated).kind()).isEqualTo(Kind.UNAVAILABLE);
    }
}
