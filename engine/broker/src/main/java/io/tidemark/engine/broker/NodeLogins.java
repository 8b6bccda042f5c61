// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.security.kerberos.KerberosService;
import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.RecordedLogins;
import io.tidemark.engine.security.login.StoredUsers;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.engine.transport.login.WaitingConnections;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.tls.NodeTls;
import java.io.IOException;

/** Assembles authentication for a node that has TLS. */
final class NodeLogins {
    /** A quarter of the client connections, which TLS has halved. */
    private static final int CONNECTIONS_PER_UNAUTHENTICATED = 8;

    private NodeLogins() {}

    static Logins start(
            NodeConfig config,
            NodeTls tls,
            MetadataClient metadata,
            Authorizer authorizer,
            MeterRegistry registry,
            MemoryLimits memory)
            throws StartupException {
        verifyKeytabs(config);
        WaitingConnections unauthenticated = new WaitingConnections(
                Math.max(1, memory.connections() / CONNECTIONS_PER_UNAUTHENTICATED),
                Metric.AUTHENTICATION_EVICTIONS.counter(registry)::increment);
        try {
            Authenticator authenticator = new Authenticator(
                    ConfigKey.LOGIN.settings(config.values(), tls.allowsPlaintextClients()),
                    new StoredUsers(metadata::image, authorizer::isReady),
                    new RecordedLogins(registry, authorizer.audit()),
                    Clock.system());
            return new Logins(tls, authenticator, unauthenticated);
        } catch (IOException unusable) {
            throw new StartupException(
                    "cannot load the token signing keys (" + unusable + "); correct sasl.oauthbearer.jwks.endpoint.url",
                    unusable);
        }
    }

    private static void verifyKeytabs(NodeConfig config) throws StartupException {
        if (!config.hasBrokerRole()) {
            return;
        }
        try {
            for (KerberosService service : ConfigKey.LOGIN.kerberos.inUse(config.values())) {
                service.verify();
            }
        } catch (IOException unusable) {
            throw new StartupException(
                    "cannot enable Kerberos with gssapi.sasl.jaas.config: " + unusable.getMessage(), unusable);
        }
    }
}
