// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.names.PeerAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.utils.Utils;

/** Makes Kafka's client take the source's addresses from {@link PeerAddresses}. It resolves names on its only network thread. */
final class SourceHosts implements HostResolver {
    private static final int PORT_MAX = 65_535;

    @Override
    public InetAddress[] resolve(String host) throws UnknownHostException {
        List<InetAddress> found = PeerAddresses.ofProcess().resolve(host);
        return found.toArray(InetAddress[]::new);
    }

    /** Kafka's validation of the bootstrap servers needs the name server, so it is skipped if one of them has a known address. */
    static List<InetSocketAddress> bootstrap(AdminClientConfig config) {
        List<String> servers = config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
        String lookup = config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG);
        List<InetSocketAddress> named = new ArrayList<>();
        for (String server : servers) {
            String host = Utils.getHost(server);
            Integer port = Utils.getPort(server);
            if (host != null && port != null && port <= PORT_MAX) {
                named.add(InetSocketAddress.createUnresolved(host, port));
            }
        }
        boolean isKnown = ClientDnsLookup.forConfig(lookup) == ClientDnsLookup.USE_ALL_DNS_IPS
                && named.size() == servers.size()
                && named.stream().anyMatch(server -> PeerAddresses.ofProcess().isKnown(server.getHostString()));
        return isKnown ? named : ClientUtils.parseAndValidateAddresses(servers, lookup);
    }
}
