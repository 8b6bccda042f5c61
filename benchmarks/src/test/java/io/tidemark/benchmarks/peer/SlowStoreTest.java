// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.store.ObjectStore;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowStoreTest {
    @Test
    void theUrlCarriesTheDirectoryAndTheDelay(@TempDir Path parent) {
        Path directory = parent.resolve("a store?");
        URI url = URI.create(new SlowStore(directory, 1).tidemarkUrl());

        try (ObjectStore store = new DelayedStoreProvider().open(url, Map.of())) {
            store.createIfAbsent("key", new byte[] {1, 2});

            assertThat(((DelayedStoreProvider.Delayed) store).delayMs()).isEqualTo(1);
            assertThat(directory.resolve("key")).hasBinaryContent(new byte[] {1, 2});
        }
    }
}
