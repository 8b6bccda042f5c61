// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import com.google.api.client.http.HttpRequestInitializer;
import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.services.storage.Storage;
import com.google.api.services.storage.StorageScopes;
import com.google.auth.http.HttpCredentialsAdapter;
import com.google.auth.oauth2.GoogleCredentials;
import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreUri;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Builds the Cloud Storage client from a URI's options and the environment. */
final class GcsConnection {
    /** Below INFO, it has the headers and bodies of requests, with tokens and keys. Unreferenced, it would lose its filter. */
    private static final Logger REQUESTS = Logger.getLogger(HttpTransport.class.getName());

    private GcsConnection() {}

    static Storage open(StoreUri uri) {
        REQUESTS.setFilter(record -> record.getLevel().intValue() >= Level.INFO.intValue());
        Optional<URI> endpoint = uri.endpoint();
        HttpRequestInitializer credentials = credentials(uri);
        var builder = new Storage.Builder(new NetHttpTransport(), GsonFactory.getDefaultInstance(), request -> {
            credentials.initialize(request);
            request.setConnectTimeout((int) uri.idleTimeout().toMillis())
                    .setReadTimeout((int) uri.idleTimeout().toMillis())
                    .setWriteTimeout((int) uri.timeout().toMillis())
                    // The library uses this retry to refresh a rejected token.
                    .setNumberOfRetries(1);
        });
        endpoint.ifPresent(url -> builder.setRootUrl(url.toString()));
        return builder.setApplicationName("tidemark-backup").build();
    }

    private static HttpRequestInitializer credentials(StoreUri uri) {
        Optional<String> token = uri.variable("GOOGLE_OAUTH_ACCESS_TOKEN");
        if (token.isPresent()) {
            return request -> request.getHeaders().setAuthorization("Bearer " + token.get());
        }
        try {
            return new HttpCredentialsAdapter(
                    GoogleCredentials.getApplicationDefault().createScoped(StorageScopes.DEVSTORAGE_READ_WRITE));
        } catch (IOException e) {
            throw StoreException.cannot(
                    "open " + uri.location(), StoreException.Kind.DENIED, String.valueOf(e.getMessage()), e);
        }
    }
}
