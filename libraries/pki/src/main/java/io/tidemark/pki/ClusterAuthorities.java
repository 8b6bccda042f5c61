// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * The two certificate authorities of a new cluster.
 *
 * @param files where their certificates and keys are stored
 * @param nodeCa issues node certificates
 * @param clientCa issues user certificates
 */
public record ClusterAuthorities(
        CertificateDirectory files, CertificateAuthority nodeCa, CertificateAuthority clientCa) {
    /** Creates both authorities and writes them to a directory, replacing any that it holds. */
    public static ClusterAuthorities create(Path directory, Validity validity) throws IOException {
        // TLS clients choose a certificate by its issuer's name, so two clusters must not share one.
        String suffix = UUID.randomUUID().toString().substring(0, 8);
        CertificateDirectory files = new CertificateDirectory(directory);
        CertificateAuthority nodeCa = CertificateAuthority.create("Tidemark node CA " + suffix, validity);
        CertificateAuthority clientCa = CertificateAuthority.create("Tidemark client CA " + suffix, validity);
        nodeCa.key().write(files.nodeCa(), files.nodeCaKey());
        clientCa.key().write(files.clientCa(), files.clientCaKey());
        return new ClusterAuthorities(files, nodeCa, clientCa);
    }

    /** Creates both authorities, the administrator's certificate and those of nodes 1 to {@code nodeCount} on loopback. */
    public static ClusterAuthorities createLocal(Path directory, int nodeCount) throws IOException {
        ClusterAuthorities created = create(directory, Validity.days(Validity.DEFAULT_CA_DAYS));
        created.clientCa.issueUser(CertificateDirectory.ADMIN).write(created.files.user(CertificateDirectory.ADMIN));
        for (int nodeId = 1; nodeId <= nodeCount; nodeId++) {
            created.nodeCa
                    .issueNode(nodeId, List.of("localhost", "127.0.0.1", "::1"))
                    .write(created.files.node(nodeId));
        }
        return created;
    }
}
