// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreProvider;
import io.tidemark.backup.store.StoreUri;
import java.net.URI;
import java.util.Map;

/** Opens {@code s3://BUCKET/PREFIX}. The vendor's library is not loaded until then. */
public final class S3Provider implements StoreProvider {
    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public ObjectStore open(URI uri, Map<String, String> environment) {
        StoreUri location = StoreUri.of(uri, environment);
        return new CloudStore(location, new S3Bucket(location));
    }
}
