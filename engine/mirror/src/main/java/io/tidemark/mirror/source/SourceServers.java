// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.text.HostPort;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** The servers at which a link looks for its source. */
public final class SourceServers {
    /** How long a server has to name its cluster. */
    public static final int PROBE_TIMEOUT_MS = 2_000;

    private static final int STRAGGLER_MS = 250;

    private SourceServers() {}

    /** The distinct servers of an address as {@code host:port}, in order. */
    public static List<String> of(SourceAddress address) {
        return parse(address.servers());
    }

    /** The address with other servers. */
    public static SourceAddress with(SourceAddress address, List<String> servers) {
        return new SourceAddress(address.scheme(), String.join(",", servers), address.settings());
    }

    /**
     * Applies the credentials, and keeps the source's brokers among the servers. They get a file's credentials only if the
     * link's configured address selects that file, because only then have the file's servers advertised them.
     *
     * @param link the configured servers, followed by {@code brokers}
     */
    public static SourceAddress resolve(SourceCredentials credentials, SourceAddress link, List<String> brokers) {
        SourceAddress resolved = credentials.resolve(link);
        String suffix = "," + String.join(",", brokers);
        if (resolved.servers().equals(link.servers()) || !link.servers().endsWith(suffix)) {
            return resolved;
        }
        String configured = link.servers().substring(0, link.servers().length() - suffix.length());
        return Collections.disjoint(
                        parse(configured.toLowerCase(Locale.ROOT)),
                        parse(resolved.servers().toLowerCase(Locale.ROOT)))
                ? resolved
                : with(
                        resolved,
                        Stream.concat(of(resolved).stream(), brokers.stream())
                                .distinct()
                                .toList());
    }

    /** Asks all servers at once with {@code probe}, and returns the cluster ids of those that have responded. */
    public static Map<String, String> identify(
            SourceAddress address, String clusterId, Function<NodeAddress, CompletableFuture<String>> probe) {
        Map<String, String> ids = new ConcurrentHashMap<>();
        CompletableFuture<Boolean> enough = new CompletableFuture<>();
        CompletableFuture<?>[] probes = of(address).stream()
                .map(server -> probe.apply(NodeAddress.parse(server)).thenAccept(id -> {
                    // A node that is starting has no id yet.
                    if (id != null && !id.isEmpty()) {
                        ids.put(server, id);
                    }
                    if (clusterId.equals(id)) {
                        var unused = enough.completeOnTimeout(true, STRAGGLER_MS, TimeUnit.MILLISECONDS);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(probes).handle((done, failure) -> enough.complete(true));
        try {
            enough.completeOnTimeout(false, PROBE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failures are handled before", e);
        }
        return Map.copyOf(ids);
    }

    private static List<String> parse(String servers) {
        return HostPort.parseList(servers).stream()
                .map(HostPort::toString)
                .distinct()
                .toList();
    }
}
