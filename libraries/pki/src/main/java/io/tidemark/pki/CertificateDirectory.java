// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The names of a cluster's certificate files, and the settings that use them. A node's or user's key and certificate share one
 * file, so that a renewal replaces both atomically.
 *
 * @param path the directory
 */
public record CertificateDirectory(Path path) {
    /** The super user of a generated configuration. */
    public static final String ADMIN = "admin";

    /** Safe in a file name, and needs no escape in a distinguished name or in {@code super.users}. */
    private static final Pattern USER_NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_.@-]{0,63}");

    /** Makes the path absolute, because nodes and clients run in other directories. */
    public CertificateDirectory {
        path = path.toAbsolutePath().normalize();
    }

    /** The node CA's certificate, which nodes and clients trust. */
    public Path nodeCa() {
        return path.resolve("node-ca.crt");
    }

    /** The node CA's key, which only the issuer needs. */
    public Path nodeCaKey() {
        return path.resolve("node-ca.key");
    }

    /** The client CA's certificate, which nodes trust. */
    public Path clientCa() {
        return path.resolve("client-ca.crt");
    }

    /** The client CA's key, which only the issuer needs. */
    public Path clientCaKey() {
        return path.resolve("client-ca.key");
    }

    /** A node's key and certificate. */
    public Path node(int nodeId) {
        return path.resolve("node-" + nodeId + ".pem");
    }

    /**
     * A user's key and certificate.
     *
     * @throws IllegalArgumentException if the name is invalid or reserved
     */
    public Path user(String name) {
        if (!USER_NAME.matcher(name).matches() || name.equals("ANONYMOUS")) {
            throw new IllegalArgumentException("invalid user name '" + name + "': use 1 to 64 letters, digits and _.@-,"
                    + " start with a letter or digit, and do not use ANONYMOUS");
        }
        return path.resolve("user-" + name + ".pem");
    }

    /** The settings of a node that requires TLS and authentication and enforces ACLs. {@code CN=x} becomes {@code User:x}. */
    public SortedMap<String, String> nodeSettings(int nodeId) {
        return new TreeMap<>(Map.of(
                "ssl.certificate.location",
                node(nodeId).toString(),
                "ssl.ca.location",
                nodeCa().toString(),
                "ssl.client.ca.location",
                clientCa().toString(),
                "ssl.principal.mapping.rules",
                "RULE:^CN=([^,]+)$/$1/,DEFAULT",
                "authentication.required",
                "true",
                "authorizer.mode",
                "enforce",
                "super.users",
                "User:" + ADMIN));
    }

    /** The settings with which a Tidemark or librdkafka client authenticates by certificate. */
    public SortedMap<String, String> clientSettings(String user) {
        return new TreeMap<>(Map.of(
                "security.protocol", "SSL",
                "ssl.ca.location", nodeCa().toString(),
                "ssl.certificate.location", user(user).toString(),
                "ssl.key.location", user(user).toString()));
    }

    /** The settings with which Kafka's Java clients and tools authenticate by certificate. */
    public SortedMap<String, String> kafkaSettings(String user) {
        return new TreeMap<>(Map.of(
                "security.protocol", "SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", nodeCa().toString(),
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", user(user).toString()));
    }
}
