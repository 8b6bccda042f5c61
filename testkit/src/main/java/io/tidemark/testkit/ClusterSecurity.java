// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.Validity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** The certificates and client credentials of a {@linkplain EmbeddedCluster#secure(int) secured cluster}. Thread-safe. */
public final class ClusterSecurity {
    /** The super user. Any other user is denied everything until an ACL allows it. */
    public static final String ADMIN = CertificateDirectory.ADMIN;

    private final EmbeddedCluster cluster;
    private final ClusterAuthorities authorities;
    private final CertificateDirectory files;
    private final Map<Integer, CertifiedKey> nodeKeys = new HashMap<>();

    ClusterSecurity(EmbeddedCluster cluster, Path directory, int nodes) {
        this.cluster = cluster;
        try {
            this.authorities = ClusterAuthorities.create(directory, Validity.days(Validity.DEFAULT_CA_DAYS));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create certificate authorities in " + directory, e);
        }
        this.files = authorities.files();
        for (int nodeId = 1; nodeId <= nodes; nodeId++) {
            installNodeKey(nodeId, nodeCa().issueNode(nodeId, List.of("localhost", "127.0.0.1")));
        }
    }

    Map<String, String> nodeSettings(int nodeId) {
        Map<String, String> settings = files.nodeSettings(nodeId);
        settings.put("ssl.reload.interval.ms", "200");
        return settings;
    }

    /** Configuration of a client that trusts the cluster and has no credentials. */
    public ClientConfig anonymousConfig() {
        return ClientConfig.of(cluster.bootstrapServers()).with("ssl.ca.location", caFile().toString());
    }

    /** Configuration of a client that authenticates as {@code User:user} with a certificate. */
    public ClientConfig certificateConfig(String user) {
        return anonymousConfig().with("ssl.certificate.location", userFile(user).toString());
    }

    /** Configuration of a client that presents the given certificate, for example an expired one. */
    public ClientConfig certificateConfig(CertifiedKey key) {
        Path file = files.path().resolve(UUID.randomUUID() + ".pem");
        write(key, file);
        return anonymousConfig().with("ssl.certificate.location", file.toString());
    }

    /** Configuration of a client that authenticates with a password. This does not create the user. */
    public ClientConfig passwordConfig(String user, String password) {
        return anonymousConfig().with("sasl.username", user).with("sasl.password", password);
    }

    /** Modifiable settings, including {@code bootstrap.servers}, of a Kafka client with a certificate for {@code User:user}. */
    public Map<String, Object> kafkaSettings(String user) {
        userFile(user);
        Map<String, Object> settings = new TreeMap<>(files.kafkaSettings(user));
        settings.put("bootstrap.servers", cluster.kafkaBootstrap());
        return settings;
    }

    /** The PEM file with a user's key and certificate, issued on first use. */
    public synchronized Path userFile(String user) {
        Path file = files.user(user);
        if (!Files.exists(file)) {
            write(clientCa().issueUser(user), file);
        }
        return file;
    }

    /** The PEM file of the certificate that clients must trust. */
    public Path caFile() {
        return files.nodeCa();
    }

    /** The authority that issues node certificates. */
    public CertificateAuthority nodeCa() {
        return authorities.nodeCa();
    }

    /** The authority that issues user certificates. */
    public CertificateAuthority clientCa() {
        return authorities.clientCa();
    }

    /** The key and certificate most recently installed for a node. */
    public synchronized CertifiedKey nodeKey(int nodeId) {
        CertifiedKey key = nodeKeys.get(nodeId);
        if (key == null) {
            throw new IllegalArgumentException("there is no node " + nodeId);
        }
        return key;
    }

    /** Replaces a node's key and certificate on disk. A running node loads them shortly afterwards, if they are valid. */
    public synchronized void installNodeKey(int nodeId, CertifiedKey key) {
        write(key, files.node(nodeId));
        nodeKeys.put(nodeId, key);
    }

    private static void write(CertifiedKey key, Path file) {
        try {
            key.write(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
