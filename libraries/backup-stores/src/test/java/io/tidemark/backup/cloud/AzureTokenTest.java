// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.identity.CredentialUnavailableException;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A step of the client's pipeline fails as an identity does. No real credential is used. */
class AzureTokenTest {
    @Test
    void aMissingTokenIsAnOutageOnceOneWasObtained() throws IOException {
        AtomicBoolean identityIsUp = new AtomicBoolean();
        try (FaultyProxy server = new FaultyProxy(0, FaultyProxy.reply("202 Accepted", ""))) {
            AzureBucket bucket = new AzureBucket(new BlobContainerClientBuilder()
                    .endpoint("http://127.0.0.1:" + server.port() + "/" + Loopback.ACCOUNT + "/" + Loopback.BUCKET)
                    .retryOptions(new RequestRetryOptions(RetryPolicyType.FIXED, 1, (Duration) null, null, null, null))
                    .addPolicy((context, next) -> identityIsUp.get()
                            ? next.process()
                            : Mono.error(new CredentialUnavailableException("no identity")))
                    .buildClient());

            assertFails(Kind.DENIED, bucket);
            identityIsUp.set(true);
            bucket.delete("a");
            identityIsUp.set(false);
            assertFails(Kind.UNAVAILABLE, bucket);
        }
    }

    private static void assertFails(Kind kind, AzureBucket bucket) {
        assertThatThrownBy(() -> bucket.delete("a"))
                .isInstanceOfSatisfying(
                        RequestFailure.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
