// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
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
