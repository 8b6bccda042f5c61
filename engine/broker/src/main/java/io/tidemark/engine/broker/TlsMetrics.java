// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.observe.Metric;
import io.tidemark.tls.NodeTls;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** The metrics of a node with a certificate. */
public final class TlsMetrics {
    private TlsMetrics() {}

    /** Registers them. */
    public static void watch(MeterRegistry registry, NodeTls tls) {
        IntStream.range(0, tls.expiries().size())
                .forEach(file -> Metric.TLS_CERTIFICATE_EXPIRY.gauge(
                        registry,
                        () -> (double) tls.expiries().get(file).notAfter().getEpochSecond(),
                        tls.expiries().get(file).role()));
        Metric.TLS_RELOAD_FAILING.gauge(registry, () -> tls.reloadError().isEmpty() ? 0 : 1);
        Metric.TLS_PLAINTEXT_CONNECTIONS.gauge(registry, tls::plaintextConnections);
        count(Metric.TLS_RELOAD_FAILURES, registry, tls, NodeTls::reloadFailures);
        count(Metric.TLS_HANDSHAKE_FAILURES, registry, tls, NodeTls::handshakeFailures);
    }

    private static void count(Metric metric, MeterRegistry registry, NodeTls tls, ToDoubleFunction<NodeTls> total) {
        FunctionCounter.builder(metric.meterName(), tls, total)
                .description(metric.help())
                .register(registry);
    }
}
