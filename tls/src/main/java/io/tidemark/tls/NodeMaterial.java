// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** One version of a node's files, checked so that other nodes with the same CAs will accept it. */
record NodeMaterial(KeyMaterial key, NodeTrust trust, Contexts server, Contexts client) {
    static NodeMaterial load(NodeFiles files, int nodeId, Set<String> hosts) throws TlsException {
        StorePasswords passwords =
                new StorePasswords(password(files.keyPassword()), null, password(files.trustStorePassword()));
        KeyMaterial key = KeyMaterial.load(files.certificate(), files.key(), passwords);
        String subject = "the certificate in " + files.certificate();
        OptionalInt named = NodeIdentity.of(key.certificate());
        if (named.orElse(-1) != nodeId) {
            throw new TlsException(
                    subject + (named.isPresent() ? " belongs to node " + named.getAsInt() : " does not name one node")
                            + "; this node needs the subject alternative name URI:" + NodeIdentity.uri(nodeId));
        }
        Path clientCa = files.clientCa();
        Revocations revocations = Revocations.load(files.revocations());
        NodeTrust trust = new NodeTrust(
                Authorities.load(files.nodeCa(), passwords.trustStore(), revocations),
                clientCa == null ? null : Authorities.load(clientCa, passwords.trustStore(), revocations));
        try {
            trust.servers().checkClient(key.chain().toArray(X509Certificate[]::new));
        } catch (CertificateException e) {
            throw new TlsException(
                    subject + " is not trusted by the CAs in " + files.nodeCa() + " (" + TlsFailures.describe(e)
                            + "); it needs a CA from that file, its intermediate CAs, and the usages serverAuth and clientAuth",
                    e);
        }
        NodeMaterial material = new NodeMaterial(
                key, trust, Contexts.forServer(key, trust), Contexts.forClient(Optional.of(key), trust));
        for (String host : hosts) {
            try {
                TrialHandshake.run(
                        new CurrentContext(material.client()::grpc),
                        material.server().grpc(),
                        host);
            } catch (SSLException e) {
                throw new TlsException(
                        subject + " is not valid for this node's host " + host + " (" + TlsFailures.describe(e)
                                + "); issue one with that subject alternative name, the usage serverAuth, and an RSA, P-256 or P-384 key",
                        e);
            }
        }
        return material;
    }

    private static @Nullable String password(@Nullable Path file) throws TlsException {
        return file == null
                ? null
                : new String(Pem.read(file), StandardCharsets.UTF_8)
                        .replaceFirst("^\uFEFF", "")
                        .strip();
    }
}
