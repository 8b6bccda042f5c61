// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.StoreException.Kind;
import io.tidemark.backup.store.StoreUri;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;

/** Builds the S3 client from a URI's options and the environment. */
final class S3Connection {
    private S3Connection() {}

    static S3Client open(StoreUri uri) {
        Optional<URI> endpoint = uri.endpoint("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        var builder = S3Client.builder()
                .forcePathStyle(uri.flag("path-style", endpoint.isPresent()))
                .credentialsProvider(credentials(uri))
                .region(uri.option("region", "AWS_REGION", "AWS_DEFAULT_REGION")
                        .map(Region::of)
                        .orElseGet(() -> endpoint.isPresent() ? Region.US_EAST_1 : defaultRegion(uri)))
                .defaultsMode(DefaultsMode.STANDARD)
                // Many compatible stores reject the SDK's trailing checksums, or store the chunk framing as data.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                // HttpURLConnection discards the error code of a response to "Expect: 100-continue".
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(uri.idleTimeout())
                        .socketTimeout(uri.idleTimeout()))
                .overrideConfiguration(client ->
                        client.retryStrategy(AwsRetryStrategy.doNotRetry()).apiCallAttemptTimeout(uri.timeout()));
        endpoint.ifPresent(builder::endpointOverride);
        return builder.build();
    }

    private static Region defaultRegion(StoreUri uri) {
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkClientException e) {
            throw uri.invalid("no region is configured. Add ?region=REGION or set AWS_REGION");
        }
    }

    private static AwsCredentialsProvider credentials(StoreUri uri) {
        Optional<String> id = uri.variable("AWS_ACCESS_KEY_ID");
        if (id.isEmpty()) {
            return defaultChain();
        }
        String secret = uri.variable("AWS_SECRET_ACCESS_KEY").orElseThrow();
        Optional<String> token = uri.variable("AWS_SESSION_TOKEN");
        return StaticCredentialsProvider.create(
                token.isPresent()
                        ? AwsSessionCredentials.create(id.get(), secret, token.get())
                        : AwsBasicCredentials.create(id.get(), secret));
    }

    /** The chain hides why a role has failed, and would go on to the host's own role. */
    private static AwsCredentialsProvider defaultChain() {
        boolean hasToken =
                SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent();
        boolean hasRole = hasToken
                || SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI
                        .getStringValue()
                        .isPresent()
                || SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI
                        .getStringValue()
                        .isPresent();
        AwsCredentialsProvider provider = hasToken
                ? WebIdentityTokenFileCredentialsProvider.builder().build()
                : DefaultCredentialsProvider.builder().build();
        AtomicBoolean resolvedBefore = new AtomicBoolean();
        return () -> {
            try {
                var credentials = provider.resolveCredentials();
                resolvedBefore.set(true);
                return credentials;
            } catch (SdkException e) {
                // A failed refresh is an outage, which a continuous backup should outlast.
                if (!hasRole && !resolvedBefore.get()) {
                    throw new RequestFailure(
                            Kind.DENIED, "no AWS credentials were found in AWS_ACCESS_KEY_ID, a profile or a role", e);
                }
                boolean isRefused = !resolvedBefore.get()
                        && e instanceof AwsServiceException response
                        && !S3Bucket.isRetryable(response);
                throw new RequestFailure(
                        isRefused ? Kind.DENIED : Kind.UNAVAILABLE,
                        "cannot get the credentials of the AWS role: "
                                + String.valueOf(e.getMessage())
                                        .replaceFirst("(?s).*(?=ContainerCredentialsProvider\\(\\): )", ""),
                        e);
            }
        };
    }
}
