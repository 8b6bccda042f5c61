// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network address. Parsing never resolves a name.
 *
 * @param host host name or IP address, without brackets
 * @param port TCP port
 */
public record HostPort(String host, int port) {
    private static final String WILDCARD = "0.0.0.0";
    private static final Pattern FORM = Pattern.compile("(?:([\\w+-]+)://)?(.*):(\\d{1,9})/?");
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}._-]+");

    /** Removes the brackets of an IPv6 address. */
    public HostPort {
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
    }

    /**
     * Parses {@code HOST:PORT} or {@code [IPV6]:PORT}, optionally after {@code PLAINTEXT://}. Other schemes are rejected:
     * ignoring {@code SSL://} would send in the clear what the user wants encrypted.
     *
     * @throws IllegalArgumentException with a message of the form "must be ...", to follow the name of the setting
     */
    public static HostPort parse(String text) {
        return parse(text, "");
    }

    /** Like {@link #parse}, for an address to bind: an empty host means all interfaces, as in Kafka. */
    public static HostPort parseListener(String text) {
        return parse(text, WILDCARD);
    }

    /** Parses a comma-separated list of at least one address. Empty entries are skipped. */
    public static List<HostPort> parseList(String text) {
        List<HostPort> addresses = Arrays.stream(text.split(",", -1))
                .filter(part -> !part.isBlank())
                .map(HostPort::parse)
                .toList();
        if (addresses.isEmpty()) {
            throw invalid(text, "");
        }
        return addresses;
    }

    private static HostPort parse(String text, String defaultHost) {
        if (text.contains(",")) {
            throw new IllegalArgumentException("must be one HOST:PORT, not the list \"" + text + "\"");
        }
        Matcher form = FORM.matcher(text.strip());
        if (!form.matches()) {
            throw invalid(text, "");
        }
        String scheme = form.group(1);
        if (scheme != null && !scheme.equalsIgnoreCase("PLAINTEXT")) {
            throw invalid(
                    text,
                    "; \"" + scheme + "://\" is not supported"
                            + (scheme.endsWith("SSL") ? ", TLS is enabled by the ssl.* settings" : ""));
        }
        HostPort address =
                new HostPort(form.group(2).isEmpty() ? defaultHost : form.group(2), Integer.parseInt(form.group(3)));
        if (address.port < 1 || address.port > 65_535) {
            throw invalid(text, "; the port must be between 1 and 65535");
        }
        if (!NAME.matcher(address.host).matches() && !isIpv6(address.host)) {
            throw invalid(text, address.host.contains(":") ? "; write an IPv6 address as [::1]:9092" : "");
        }
        return address;
    }

    private static boolean isIpv6(String host) {
        try {
            return new URI("//[" + host.replaceFirst("%[\\w.-]+$", "") + "]").getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static IllegalArgumentException invalid(String text, String hint) {
        return new IllegalArgumentException("must be HOST:PORT, not \"" + text + "\"" + hint);
    }

    /** Whether the host means "all interfaces", which a server can bind but must not advertise. */
    public boolean isWildcard() {
        return host.matches("[0.]+|[0:]+");
    }

    /** Returns {@code HOST:PORT}, with an IPv6 address in brackets. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
