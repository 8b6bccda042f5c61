// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each vendor's error responses mean. Only {@code UNAVAILABLE} is retried by the store. */
class ErrorClassesTest {
    @ParameterizedTest
    @CsvSource({
        "s3,400,ThrottlingException,UNAVAILABLE",
        "s3,400,RequestLimitExceeded,UNAVAILABLE",
        "s3,403,RequestThrottled,UNAVAILABLE",
        "s3,400,PriorRequestNotComplete,UNAVAILABLE",
        "s3,400,RequestTimeoutException,UNAVAILABLE",
        "s3,400,RequestTimeout,UNAVAILABLE",
        "s3,400,RequestExpired,UNAVAILABLE",
        "s3,403,RequestTimeTooSkewed,UNAVAILABLE",
        "s3,400,KMS.ThrottlingException,UNAVAILABLE",
        "s3,503,SlowDown,UNAVAILABLE",
        "s3,400,ExpiredToken,DENIED",
        "s3,400,TokenRefreshRequired,DENIED",
        "s3,403,SignatureDoesNotMatch,DENIED",
        "s3,400,KMS.DisabledException,MISCONFIGURED",
        "s3,404,Unheard,MISCONFIGURED",
        "s3,404,NoSuchKey,NOT_FOUND",
        "azure,503,ServerBusy,UNAVAILABLE",
        "azure,500,OperationTimedOut,UNAVAILABLE",
        "azure,403,AuthenticationFailed,DENIED",
        "azure,404,Unheard,MISCONFIGURED",
        "azure,404,BlobNotFound,NOT_FOUND",
        "gs,400,internalError,UNAVAILABLE",
        "gs,403,userRateLimitExceeded,UNAVAILABLE",
        "gs,429,rateLimitExceeded,UNAVAILABLE",
        "gs,404,Unheard,MISCONFIGURED",
        "gs,404,No such object: backups/a,NOT_FOUND"
    })
    void anErrorHasTheClassThatItsVendorGivesIt(String scheme, int status, String code, Kind kind) throws IOException {
        read(scheme, status, code, failure -> {
            assertThat(failure.kind()).isEqualTo(kind);
            assertThat(failure.getCause()).isNotInstanceOf(StoreException.class);
        });
    }

    @ParameterizedTest
    @CsvSource({"s3,NoSuchBucket", "azure,ContainerNotFound", "gs,The specified bucket does not exist."})
    void aMissingBucketShowsThatItsObjectsAreMissing(String scheme, String code) throws IOException {
        read(scheme, 404, code, failure -> {
            assertThat(failure.kind()).isEqualTo(Kind.MISCONFIGURED);
            assertThat(failure.getCause())
                    .isInstanceOfSatisfying(StoreException.class, cause -> assertThat(cause.kind())
                            .isEqualTo(Kind.NOT_FOUND));
        });
    }

    private static void read(String scheme, int status, String code, Consumer<StoreException> check)
            throws IOException {
        FaultyProxy.Fault error = scheme.equals("gs")
                ? FaultyProxy.reply(status + " Error\r\nContent-Type: text/plain", code)
                : FaultyProxy.reply(
                        status + " Error\r\nContent-Type: application/xml\r\nx-ms-error-code: " + code,
                        "<Error><Code>" + code + "</Code><Message>refused</Message></Error>");
        try (GcsServer unused = new GcsServer();
                FaultyProxy proxy = new FaultyProxy(unused.port(), error);
                ObjectStore store = new Loopback(scheme, proxy.port()).open(Loopback.BUCKET, "&attempts=1")) {
            assertThatThrownBy(() -> store.get("a")).isInstanceOfSatisfying(StoreException.class, check);
        }
    }
}
