// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

class DirectoryContractTest extends StoreContract {
    private Path directory;

    @BeforeAll
    void createDirectory(@TempDir Path temporary) {
        directory = temporary;
    }

    @Override
    ObjectStore open(String storeName) {
        return ObjectStores.open(directory.resolve(storeName).toString());
    }
}
