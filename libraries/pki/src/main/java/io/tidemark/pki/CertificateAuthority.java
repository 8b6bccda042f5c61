// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/**
 * Issues certificates, each with a new ECDSA P-256 key. A cluster has one authority for nodes and another for users, so that
 * an issuer of user certificates cannot create a node. Invalid names cause an {@link IllegalArgumentException}. Thread-safe.
 *
 * @param key the authority's own EC or RSA key and its certificate
 */
public record CertificateAuthority(CertifiedKey key) {
    /** Rejects a certificate that cannot sign others. */
    public CertificateAuthority {
        if (key.certificate().getBasicConstraints() < 0) {
            throw new IllegalArgumentException(key + " is not a certificate authority: its certificate lacks CA:TRUE");
        }
        String algorithm = key.privateKey().getAlgorithm();
        if (!Set.of("EC", "RSA").contains(algorithm)) {
            throw new IllegalArgumentException(
                    "cannot sign with the " + algorithm + " key of " + key + ": use EC or RSA");
        }
    }

    /** Creates a root authority with the subject {@code CN=name}. */
    public static CertificateAuthority create(String name, Validity validity) {
        return new CertificateAuthority(
                new CertificateDraft(SubjectNames.commonName(name), List.of(), List.of(), validity).selfSigned());
    }

    /** The certificate that peers trust. */
    public X509Certificate certificate() {
        return key.certificate();
    }

    /** Atomically writes the certificate, without the key, in PEM format. */
    public void writeCertificate(Path file) throws IOException {
        PrivateFiles.writePublic(file, key.certificatePem());
    }

    /** Issues a node certificate that is valid for a year. */
    public CertifiedKey issueNode(int nodeId, List<String> hosts) {
        return issueNode(nodeId, hosts, Validity.days(Validity.DEFAULT_DAYS));
    }

    /**
     * Issues the certificate that a node presents both as a server and as a client of other nodes.
     *
     * @param hosts every DNS name and IP address by which clients and other nodes reach it
     */
    public CertifiedKey issueNode(int nodeId, List<String> hosts, Validity validity) {
        List<GeneralName> names = new ArrayList<>(SubjectNames.hosts(hosts));
        names.add(SubjectNames.node(nodeId));
        return issue("node-" + nodeId, names, validity, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
    }

    /** Issues a user certificate that is valid for a year. */
    public CertifiedKey issueUser(String name) {
        return issueUser(name, Validity.days(Validity.DEFAULT_DAYS));
    }

    /** Issues a client certificate with the subject {@code CN=name}. */
    public CertifiedKey issueUser(String name, Validity validity) {
        return issue(name, List.of(), validity, KeyPurposeId.id_kp_clientAuth);
    }

    /** Issues a certificate for a server that is not a node. */
    public CertifiedKey issueServer(List<String> hosts, Validity validity) {
        return issue("server", SubjectNames.hosts(hosts), validity, KeyPurposeId.id_kp_serverAuth);
    }

    private CertifiedKey issue(String name, List<GeneralName> names, Validity validity, KeyPurposeId... purposes) {
        return new CertificateDraft(SubjectNames.commonName(name), names, List.of(purposes), validity).signedBy(key);
    }

    /** Whether this authority signed a certificate, expired or not. */
    public boolean hasIssued(X509Certificate certificate) {
        try {
            certificate.verify(certificate().getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Issues a successor with the same names and purposes, for a certificate that this authority issued. */
    public CertifiedKey renew(X509Certificate old, Validity validity) {
        if (old.getBasicConstraints() >= 0 || !hasIssued(old)) {
            throw new IllegalArgumentException("cannot renew " + old.getSubjectX500Principal()
                    + ": it is not a node or user certificate issued by " + key);
        }
        JcaX509CertificateHolder holder;
        try {
            holder = new JcaX509CertificateHolder(old);
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("cannot decode the certificate of " + old.getSubjectX500Principal(), e);
        }
        GeneralNames names = GeneralNames.fromExtensions(holder.getExtensions(), Extension.subjectAlternativeName);
        ExtendedKeyUsage usage = ExtendedKeyUsage.fromExtensions(holder.getExtensions());
        return new CertificateDraft(
                        holder.getSubject(),
                        names == null ? List.of() : List.of(names.getNames()),
                        usage == null ? List.of() : List.of(usage.getUsages()),
                        validity)
                .signedBy(key);
    }
}
