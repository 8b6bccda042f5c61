// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.identity.DefaultAzureCredentialBuilder;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobServiceClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import io.tidemark.backup.store.StoreUri;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** Builds the Azure client from a URI's options and the environment. */
final class AzureConnection {
    private AzureConnection() {}

    static BlobContainerClient open(StoreUri uri) {
        var builder = new BlobServiceClientBuilder()
                // The library's default is newer than Azurite accepts.
                .serviceVersion(BlobServiceVersion.V2025_01_05)
                .retryOptions(new RequestRetryOptions(RetryPolicyType.FIXED, 1, (Duration) null, null, null, null));
        Optional<String> connection = uri.variable("AZURE_STORAGE_CONNECTION_STRING");
        // An account or endpoint in the URI wins, or the environment could redirect a backup to another account.
        if (connection.isPresent()
                && uri.option("account").isEmpty()
                && uri.endpoint().isEmpty()) {
            try {
                builder.connectionString(connection.get());
            } catch (IllegalArgumentException e) {
                throw uri.invalid("AZURE_STORAGE_CONNECTION_STRING is malformed");
            }
        } else {
            builder.endpoint(uri.endpoint()
                    .map(URI::toString)
                    .orElseGet(() -> "https://" + uri.azureAccount() + ".blob.core.windows.net"));
            authenticate(builder, uri);
        }
        builder.httpClient(new JdkHttpClientBuilder()
                .connectionTimeout(uri.idleTimeout())
                .readTimeout(uri.idleTimeout())
                .writeTimeout(uri.timeout())
                .responseTimeout(uri.timeout())
                .build());
        return builder.buildClient().getBlobContainerClient(uri.bucket());
    }

    private static void authenticate(BlobServiceClientBuilder builder, StoreUri uri) {
        Optional<String> key = uri.variable("AZURE_STORAGE_KEY");
        Optional<String> signature = uri.variable("AZURE_STORAGE_SAS_TOKEN");
        if (key.isPresent()) {
            if (!key.get().matches("[A-Za-z0-9+/]+={0,2}") || key.get().length() % 4 != 0) {
                throw uri.invalid("AZURE_STORAGE_KEY is not Base64");
            }
            builder.credential(new StorageSharedKeyCredential(uri.azureAccount(), key.get()));
        } else if (signature.isPresent()) {
            builder.sasToken(signature.get());
        } else {
            builder.credential(new DefaultAzureCredentialBuilder().build());
        }
    }
}
