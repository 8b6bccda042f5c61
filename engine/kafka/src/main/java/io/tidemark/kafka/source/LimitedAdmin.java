// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Creates a Kafka admin client with a limit on the size of a response. The standard client allocates whatever the first four
 * bytes announce, so the address of a TLS listener or a web server would exhaust the broker's heap. No setting limits that, and the
 * factory that accepts a network client is not public.
 */
final class LimitedAdmin {
    private static final int RESPONSE_MAX_BYTES =
            (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);

    private LimitedAdmin() {}

    /** Throws {@link KafkaException} if no bootstrap address resolves or the settings conflict. */
    static Admin create(AdminClientConfig config) {
        LogContext context = new LogContext("[mirror] ");
        AdminMetadataManager metadata = new AdminMetadataManager(
                context,
                config.getLong(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG),
                false);
        metadata.update(Cluster.bootstrap(SourceHosts.bootstrap(config)), Time.SYSTEM.milliseconds());
        NetworkClient network = network(config, metadata, context);
        try {
            Method factory = KafkaAdminClient.class.getDeclaredMethod(
                    "createInternal",
                    AdminClientConfig.class,
                    AdminMetadataManager.class,
                    KafkaClient.class,
                    Time.class);
            factory.setAccessible(true);
            return (Admin) Objects.requireNonNull(factory.invoke(null, config, metadata, network, Time.SYSTEM));
        } catch (ReflectiveOperationException failure) {
            network.close();
            throw failure.getCause() instanceof KafkaException cause ? cause : new KafkaException(failure);
        }
    }

    private static NetworkClient network(AdminClientConfig config, AdminMetadataManager metadata, LogContext context) {
        // Metrics without reporters have no thread or registration to release.
        Selector selector = new Selector(
                RESPONSE_MAX_BYTES,
                config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG),
                new Metrics(),
                Time.SYSTEM,
                "mirror",
                Map.of(),
                false,
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, context),
                context);
        return new NetworkClient(
                metadata.updater(),
                null,
                selector,
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                1,
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG),
                config.getLong(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG),
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                null,
                context,
                new SourceHosts(),
                null,
                config.getLong(AdminClientConfig.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
                MetadataRecoveryStrategy.REBOOTSTRAP,
                BootstrapConfiguration.DISABLED,
                false);
    }
}
