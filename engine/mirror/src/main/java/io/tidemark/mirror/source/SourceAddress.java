// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where a source cluster is, and how to connect to it.
 *
 * @param scheme the kind of cluster, such as {@code tidemark} or {@code kafka}
 * @param servers bootstrap servers as {@code host:port}, separated by commas
 * @param settings client settings for that kind of cluster
 */
public record SourceAddress(String scheme, String servers, Map<String, String> settings) {
    /** The scheme of an address that names none. */
    public static final String TIDEMARK = "tidemark";

    private static final String SEPARATOR = "://";

    public SourceAddress {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    /** Splits {@code [scheme://]host:port[,host:port...]}. The provider validates the servers. */
    public static SourceAddress parse(String source, Map<String, String> settings) {
        int at = source.indexOf(SEPARATOR);
        String scheme = at < 0 ? TIDEMARK : source.substring(0, at).toLowerCase(Locale.ROOT);
        return new SourceAddress(scheme, at < 0 ? source : source.substring(at + SEPARATOR.length()), settings);
    }

    /** Omits the settings, which may contain secrets. */
    @Override
    public String toString() {
        return scheme.equals(TIDEMARK) ? servers : scheme + SEPARATOR + servers;
    }
}
