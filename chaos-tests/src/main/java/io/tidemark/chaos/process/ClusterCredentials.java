// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.Validity;
import io.tidemark.security.Acls;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.SSLSocketFactory;

/** The certificates and users of a secured cluster. The workload logs in by password and has only the rights that ACLs give it. */
public final class ClusterCredentials {
    private static final String WORKLOAD = "workload";
    private static final String OUTSIDER = "outsider";

    /** The validity extends far into the past and the future, because some faults move a node's clock. */
    private final Validity validity = new Validity(
            Instant.now().minus(Duration.ofDays(400)), Instant.now().plus(Duration.ofDays(400)));

    private final String password = UUID.randomUUID().toString();
    private final ClusterAuthorities authorities;
    private final CertificateDirectory files;

    ClusterCredentials(Path directory) throws IOException {
        this.authorities = ClusterAuthorities.create(directory.resolve("certs"), validity);
        this.files = authorities.files();
        for (String user : List.of(CertificateDirectory.ADMIN, OUTSIDER)) {
            authorities.clientCa().issueUser(user, validity).write(files.user(user));
        }
    }

    /** Gives a node its first certificate, and the harness access to its HTTPS pages. */
    NodePlan enroll(NodePlan node) throws IOException {
        rotate(node);
        return node.withHttps(sockets(files.user(CertificateDirectory.ADMIN)));
    }

    /** Writes a new key and certificate for a node, and returns the certificate. */
    public X509Certificate rotate(NodePlan node) throws IOException {
        CertifiedKey key =
                authorities.nodeCa().issueNode(node.nodeId(), List.of(node.host(), node.reachedHost()), validity);
        key.write(files.node(node.nodeId()));
        return key.certificate();
    }

    /** Sockets with a node's certificate, which every port accepts. They resume no earlier TLS session. */
    public SSLSocketFactory socketsOf(NodePlan node) throws IOException {
        return sockets(files.node(node.nodeId()));
    }

    private SSLSocketFactory sockets(Path identity) throws IOException {
        return ClientTls.load(files.nodeCa(), identity, null, new StorePasswords(null, null, null), null, true)
                .jdkContext()
                .getSocketFactory();
    }

    Map<String, String> nodeSettings(int nodeId) {
        return files.nodeSettings(nodeId);
    }

    /** The super user. */
    public ClientConfig asAdministrator(ClientConfig config) {
        return withCertificate(config, CertificateDirectory.ADMIN);
    }

    /** A user with a valid certificate and no rights. */
    public ClientConfig asOutsider(ClientConfig config) {
        return withCertificate(config, OUTSIDER);
    }

    private ClientConfig withCertificate(ClientConfig config, String user) {
        return trusting(config)
                .with("ssl.certificate.location", files.user(user).toString());
    }

    ClientConfig asWorkload(ClientConfig config) {
        return trusting(config).with("sasl.username", WORKLOAD).with("sasl.password", password);
    }

    private ClientConfig trusting(ClientConfig config) {
        return config.with("ssl.ca.location", files.nodeCa().toString());
    }

    /** Creates the workload's user, and waits until every node knows it. */
    void createWorkloadUser(Admin admin, Collection<NodePlan> nodes) {
        admin.security()
                .createAcls(List.of(
                        allowAll(AclResourceType.ACL_RESOURCE_TYPE_TOPIC, Acls.WILDCARD),
                        allowAll(AclResourceType.ACL_RESOURCE_TYPE_GROUP, Acls.WILDCARD),
                        allowAll(AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, Acls.WILDCARD),
                        allowAll(AclResourceType.ACL_RESOURCE_TYPE_CLUSTER, Acls.CLUSTER_NAME)));
        admin.security().setPassword(WORKLOAD, password);
        for (NodePlan node : nodes) {
            try (Admin local = Admin.create(asAdministrator(ClientConfig.of(node.address())))) {
                ProcessCluster.await(
                        "the workload's user on node " + node.nodeId(),
                        Duration.ofMinutes(1),
                        () -> !local.security().describeUsers(List.of()).isEmpty());
            }
        }
    }

    private static Acl allowAll(AclResourceType type, String name) {
        return Acls.allow("User:" + WORKLOAD, AclOperation.ACL_OPERATION_ALL, type, name);
    }
}
