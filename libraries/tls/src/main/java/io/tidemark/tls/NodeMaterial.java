// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.handler.ssl.ClientAuth;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** One version of a node's files, checked so that other nodes with the same CAs will accept it. */
record NodeMaterial(KeyMaterial key, NodeTrust trust, Contexts server, Contexts client) {
    static NodeMaterial load(NodeFiles files, int nodeId, Set<String> hosts, TlsOptions options) throws TlsException {
        StorePasswords passwords = passwords(files);
        KeyMaterial key = KeyMaterial.load(files.certificate(), files.key(), passwords);
        String subject = "the certificate in " + files.certificate();
        OptionalInt named = options.identity().idOf(key.certificate());
        if (named.orElse(-1) != nodeId) {
            throw new TlsException(
                    subject + (named.isPresent() ? " belongs to node " + named.getAsInt() : " does not name one node")
                            + "; this node needs the subject alternative name "
                            + options.identity().describe(nodeId)
                            + (named.isPresent() ? "" : ", or another ssl.node.identity"));
        }
        NodeTrust trust = trust(files, passwords, options.identity(), true);
        try {
            trust.servers().checkClient(key.chain().toArray(X509Certificate[]::new));
        } catch (CertificateException e) {
            throw new TlsException(
                    subject + " is not trusted by the CAs in " + files.nodeCa() + " (" + TlsFailures.describe(e)
                            + "); it needs a CA from that file, its intermediate CAs, and the usages serverAuth and clientAuth",
                    e);
        }
        NodeMaterial material = new NodeMaterial(
                key,
                trust,
                Contexts.forServer(key, trust, ClientAuth.OPTIONAL, options.provider()),
                Contexts.forClient(Optional.of(key), trust));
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

    /** The material of a port for clients. Its {@code client} trusts only this certificate, and serves to check the host. */
    static NodeMaterial load(ListenerTls listener, NodeIdentity identity) throws TlsException {
        NodeFiles files = listener.files();
        StorePasswords passwords = passwords(files);
        KeyMaterial key = KeyMaterial.load(files.certificate(), files.key(), passwords);
        NodeTrust trust =
                trust(files, passwords, identity, listener.certificates() == ListenerTls.Certificates.USERS_AND_NODES);
        ClientAuth clientAuth =
                listener.certificates() == ListenerTls.Certificates.NONE ? ClientAuth.NONE : ClientAuth.OPTIONAL;
        ServerTrust pinned = new ServerTrust(
                Authorities.of(List.of(key.certificate()), files.certificate(), Revocations.NONE), true);
        NodeMaterial material = new NodeMaterial(
                key,
                trust,
                Contexts.forServer(key, trust, clientAuth, listener.provider()),
                Contexts.forClient(Optional.empty(), pinned, listener.provider()));
        String host = listener.host();
        if (host != null) {
            try {
                TrialHandshake.run(
                        new CurrentContext(material.client()::grpc),
                        material.server().grpc(),
                        host);
            } catch (SSLException e) {
                throw new TlsException(
                        "the certificate in " + files.certificate() + " is not valid for " + host
                                + ", which the listener " + listener.name() + " advertises (" + TlsFailures.describe(e)
                                + "); set listener.name." + listener.name()
                                + ".ssl.certificate.location to one with that subject alternative name, and an RSA, P-256 or P-384 key",
                        e);
            }
        }
        return material;
    }

    private static NodeTrust trust(
            NodeFiles files, StorePasswords passwords, NodeIdentity identity, boolean acceptsNodes)
            throws TlsException {
        Path clientCa = files.clientCa();
        Revocations revocations = Revocations.load(files.revocations());
        return new NodeTrust(
                Authorities.load(files.nodeCa(), passwords.trustStore(), revocations),
                clientCa == null ? null : Authorities.load(clientCa, passwords.trustStore(), revocations),
                identity,
                acceptsNodes);
    }

    private static StorePasswords passwords(NodeFiles files) throws TlsException {
        return new StorePasswords(password(files.keyPassword()), null, password(files.trustStorePassword()));
    }

    private static @Nullable String password(@Nullable Path file) throws TlsException {
        if (file == null) {
            return null;
        }
        String password = Pem.text(file).strip();
        if (password.indexOf('\uFFFD') >= 0 || password.indexOf('\0') >= 0) {
            throw new TlsException("the password in " + file + " is not UTF-8 text; save it as UTF-8");
        }
        return password;
    }
}
