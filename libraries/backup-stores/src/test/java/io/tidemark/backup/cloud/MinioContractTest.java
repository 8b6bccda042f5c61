// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.store.ObjectStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class MinioContractTest extends CloudContract {
    private @Nullable StoreProcess minio;
    private int port;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        var environment = Map.of(
                "MINIO_ROOT_USER", Loopback.ACCOUNT,
                "MINIO_ROOT_PASSWORD", Loopback.SECRET,
                "MINIO_UPDATE", "off",
                "MINIO_CALLHOME_ENABLE", "off",
                "MINIO_BROWSER", "off");
        minio = new StoreProcess(directory, environment, "minio", "server", "--address", "127.0.0.1:0", "data");
        port = minio.awaitPort("API:");
        try (var client = S3Connection.open(server().bucket())) {
            client.createBucket(create -> create.bucket(Loopback.BUCKET));
        }
    }

    @Test
    void aLockedBucketIsReadAsItWasBeforeItsObjectsWereOverwrittenAndDeleted() {
        try (var client = S3Connection.open(server().bucket())) {
            client.createBucket(create -> create.bucket("locked").objectLockEnabledForBucket(true));
        }
        try (ObjectStore locked = server().open("locked/my%20backups", "")) {
            RepositoryWriter writer =
                    RepositoryWriter.begin(Repository.openOrCreate(locked, null, "east", true), Author.Role.BACKUP, 1);
            // More than a page of versions.
            IntStream.range(0, 1_100).parallel().forEach(i -> locked.createIfAbsent("other/" + i, new byte[1]));
            writer.finish();
            List<ObjectStore.Entry> before = new ArrayList<>();
            locked.forEach("", before::add);
            long timeMs = before.stream()
                    .mapToLong(ObjectStore.Entry::modifiedMs)
                    .max()
                    .orElseThrow();

            locked.replace("config", CONTENT);
            locked.forEach("c", entry -> locked.delete(entry.key()));
            locked.createIfAbsent("later", CONTENT);

            assertThat(locked.keepsDeletedVersions()).isTrue();
            ObjectStore past = locked.asOf(timeMs);
            assertThat(Repository.open(past, null).state()).isEqualTo(writer.state());
            List<ObjectStore.Entry> listed = new ArrayList<>();
            past.forEach("", listed::add);
            assertThat(listed).isEqualTo(before);
            assertThat(past.get("config", 1, 3)).containsExactly('M', 'B', 'K');
            assertThat(locked.asOf(Long.MAX_VALUE).find("config")).isEmpty();
        }
    }

    @Test
    void versionsFromBeforeVersioningWasSuspendedAreFound() {
        try (var client = S3Connection.open(server().bucket());
                ObjectStore suspended = server().open("suspended", "")) {
            client.createBucket(create -> create.bucket("suspended"));
            client.putBucketVersioning(
                    put -> put.bucket("suspended").versioningConfiguration(to -> to.status("Enabled")));
            suspended.createIfAbsent("old/a", CONTENT);
            client.putBucketVersioning(
                    put -> put.bucket("suspended").versioningConfiguration(to -> to.status("Suspended")));

            suspended.delete("old/a");

            assertThat(suspended.mayHaveDeletedData("old/")).isTrue();
        }
    }

    @AfterAll
    void stop() {
        if (minio != null) {
            minio.close();
        }
    }

    @Override
    Loopback server() {
        return new Loopback("s3", port);
    }
}
