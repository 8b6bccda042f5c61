// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreProvider;
import io.tidemark.backup.store.StoreUri;
import java.net.URI;
import java.util.Map;

/** Opens {@code gs://BUCKET/PREFIX}. The vendor's library is not loaded until then. */
public final class GcsProvider implements StoreProvider {
    @Override
    public String scheme() {
        return "gs";
    }

    @Override
    public ObjectStore open(URI uri, Map<String, String> environment) {
        StoreUri location = StoreUri.of(uri, environment);
        return new CloudStore(location, new GcsBucket(location));
    }
}
