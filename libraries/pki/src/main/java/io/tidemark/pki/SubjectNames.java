// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/** Validates and encodes the names in a certificate. */
final class SubjectNames {
    /** RFC 5280's limit for a common name. */
    private static final int MAX_NAME_LENGTH = 64;

    private static final int MAX_HOST_LENGTH = 253;
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    /** A numeric last label is a mistyped IP address. */
    private static final Pattern DNS_NAME = Pattern.compile("(\\*\\.)?(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);

    private SubjectNames() {}

    /** The subject {@code CN=name}. The name is never parsed, so it cannot add other attributes. */
    static X500Name commonName(String name) {
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || !name.equals(name.strip())
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("a name in a certificate must have 1 to " + MAX_NAME_LENGTH
                    + " characters, without control characters or surrounding spaces");
        }
        return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(name)).build();
    }

    /** The subject alternative name that identifies a node to its peers. */
    static GeneralName node(int nodeId) {
        if (nodeId < 0) {
            throw new IllegalArgumentException("a node id must be 0 or more, not " + nodeId);
        }
        return new GeneralName(GeneralName.uniformResourceIdentifier, "tidemark://node/" + nodeId);
    }

    /** The subject alternative names of DNS names and IP addresses. Nothing is resolved. */
    static List<GeneralName> hosts(List<String> hosts) {
        if (hosts.isEmpty()) {
            throw new IllegalArgumentException("a server certificate needs at least one host name or IP address");
        }
        return hosts.stream().map(SubjectNames::host).distinct().toList();
    }

    private static GeneralName host(String host) {
        String address = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        if (IPAddress.isValid(address)) {
            if (address.matches("[0.:]+")) {
                throw new IllegalArgumentException(
                        "'" + host + "' is a bind address: use the name or address that clients connect to");
            }
            return new GeneralName(GeneralName.iPAddress, address);
        }
        String name = host.toLowerCase(Locale.ROOT);
        if (name.length() > MAX_HOST_LENGTH || !DNS_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + host + "' is not a host name or IP address: use ASCII letters,"
                    + " digits, hyphens and dots, without a scheme or port");
        }
        return new GeneralName(GeneralName.dNSName, name);
    }
}
