// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;

/** Connects to one kind of source cluster. Implementations are found with {@link ServiceLoader}. */
public interface SourceProvider {
    /** The URI scheme, in lower case. */
    String scheme();

    /**
     * Opens the source's metadata. Connects on first use.
     *
     * @throws IllegalArgumentException if the address or a setting is invalid
     */
    MirrorSource open(SourceAddress address);

    /**
     * Opens the source's records without blocking. Connects on first use.
     *
     * @param clusterId the only cluster to read from
     * @throws IllegalArgumentException if the address or a setting is invalid
     */
    BatchSource openBatches(SourceAddress address, String clusterId);

    /**
     * Asks each of the servers for its cluster's id. Blocks for about two seconds at most.
     *
     * @param clusterId the id that is sought; once a server has reported it, slow servers are left out
     * @return the ids by {@code host:port}, for the servers that have responded
     * @throws IllegalArgumentException if the address or a setting is invalid
     */
    Map<String, String> identify(SourceAddress address, String clusterId);

    /**
     * The provider for an address.
     *
     * @throws IllegalArgumentException if there is none
     */
    static SourceProvider of(SourceAddress address) {
        Set<String> known = new TreeSet<>();
        for (SourceProvider provider :
                ServiceLoader.load(SourceProvider.class, SourceProvider.class.getClassLoader())) {
            if (provider.scheme().equals(address.scheme())) {
                return provider;
            }
            known.add(provider.scheme() + "://");
        }
        throw new IllegalArgumentException(
                "cannot mirror from " + address + ": unknown scheme; use " + String.join(" or ", known));
    }
}
