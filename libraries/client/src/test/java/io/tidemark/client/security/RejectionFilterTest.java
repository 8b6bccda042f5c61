// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class RejectionFilterTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final RejectionFilter filter = new RejectionFilter(new AtomicBoolean(), nowMs::get);

    @Test
    void aNewClientFailsAtOnceAndPausesItsLogins() {
        assertThat(filter.onFailure(Status.UNAUTHENTICATED).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(filter.heldStatus()).isNotNull();
        nowMs.set(RejectionFilter.HOLD_MS);
        assertThat(filter.heldStatus()).isNull();
    }

    @Test
    void anAcceptedClientHasAGracePeriodEachTime() {
        for (int rotation = 0; rotation < 2; rotation++) {
            filter.onAccepted();
            assertThat(filter.onFailure(Status.UNAUTHENTICATED).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            nowMs.addAndGet(RejectionFilter.GRACE_MS);
            assertThat(filter.onFailure(Status.UNAUTHENTICATED).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
    }

    @Test
    void anInterruptedHandshakeStaysRetriable() {
        for (Exception cause : List.of(
                new SslHandshakeTimeoutException("handshake timed out"),
                new SSLException("SSLEngine closed already"),
                new IOException("Connection reset"))) {
            Status status = Status.UNAVAILABLE.withCause(cause);
            assertThat(filter.onFailure(status)).isSameAs(status);
        }
    }

    @Test
    void bothProvidersAlertsForAForeignClientCertificateAreFinal() {
        for (String alert : List.of(
                "Received fatal alert: certificate_unknown",
                "Received fatal alert: internal_error",
                "error:10000438:SSL routines:OPENSSL_internal:TLSV1_ALERT_INTERNAL_ERROR")) {
            assertThat(filter.onFailure(Status.UNAVAILABLE.withCause(new SSLException(alert)))
                            .toString())
                    .contains("UNAUTHENTICATED", "rejected the client certificate");
        }
    }
}
