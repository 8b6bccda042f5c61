// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class AzuriteContractTest extends CloudContract {
    private @Nullable StoreProcess azurite;
    private int port;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        var accounts = Map.of("AZURITE_ACCOUNTS", Loopback.ACCOUNT + ":" + Loopback.SECRET);
        azurite = new StoreProcess(
                directory,
                accounts,
                "azurite-blob",
                "--blobHost",
                "127.0.0.1",
                "--blobPort",
                "0",
                "--disableTelemetry",
                "--inMemoryPersistence",
                "--silent");
        port = azurite.awaitPort("listens on");
        AzureConnection.open(server().bucket()).create();
    }

    @AfterAll
    void stop() {
        if (azurite != null) {
            azurite.close();
        }
    }

    @Override
    Loopback server() {
        return new Loopback("azure", port);
    }

    @Test
    void aConnectionStringSuppliesTheEndpointAndTheKey() {
        store.createIfAbsent("a", CONTENT);
        String connection = "DefaultEndpointsProtocol=http;AccountName=" + Loopback.ACCOUNT + ";AccountKey="
                + Loopback.SECRET + ";BlobEndpoint=http://127.0.0.1:" + port + "/" + Loopback.ACCOUNT;

        try (ObjectStore same = new AzureProvider()
                .open(URI.create(store.location()), Map.of("AZURE_STORAGE_CONNECTION_STRING", connection))) {
            assertThat(same.get("a")).isEqualTo(CONTENT);
        }
    }

    @Test
    void anImmutabilityPolicyIsReportedAsALock() throws IOException {
        withFaults(
                "",
                locked -> assertFails(Kind.LOCKED, () -> locked.delete("a")),
                FaultyProxy.reply("409 Conflict\r\nx-ms-error-code: BlobImmutableDueToPolicy", ""));
    }
}
