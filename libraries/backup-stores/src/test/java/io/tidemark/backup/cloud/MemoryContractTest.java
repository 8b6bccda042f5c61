// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;

class MemoryContractTest extends StoreContract {
    @Override
    ObjectStore open(String storeName) {
        return new MemoryStore();
    }
}
