// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import io.tidemark.backup.store.StoreUri;
import java.net.URI;
import java.util.Map;

/** Opens stores for tests, always with a loopback endpoint and static credentials, so that no default is consulted. */
record Loopback(String scheme, int port, String secret) {
    static final String BUCKET = "backups";
    static final String ACCOUNT = "tidemarktest";
    static final String SECRET = "dGlkZW1hcmstdGVzdC1rZXkh";

    Loopback(String scheme, int port) {
        this(scheme, port, SECRET);
    }

    ObjectStore open(String bucketAndPrefix, String options) {
        return ObjectStores.open(uri(bucketAndPrefix) + options, environment());
    }

    StoreUri bucket() {
        return new StoreUri(URI.create(uri(BUCKET)), environment());
    }

    private String uri(String bucketAndPrefix) {
        return scheme + "://" + bucketAndPrefix + "?endpoint=http://127.0.0.1:" + port
                + (scheme.equals("azure") ? "/" + ACCOUNT : "");
    }

    private Map<String, String> environment() {
        return Map.of(
                "AWS_ACCESS_KEY_ID", ACCOUNT,
                "AWS_SECRET_ACCESS_KEY", secret,
                "AWS_REGION", "us-east-1",
                "AZURE_STORAGE_ACCOUNT", ACCOUNT,
                "AZURE_STORAGE_KEY", secret,
                "GOOGLE_OAUTH_ACCESS_TOKEN", secret);
    }
}
