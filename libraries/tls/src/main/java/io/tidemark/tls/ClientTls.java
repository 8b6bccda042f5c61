// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * TLS for a client. Each new connection checks the files for changes, and unusable new files leave the previous ones in use.
 * Thread-safe; holds nothing that must be closed.
 */
public final class ClientTls {
    private final Reloading<Material> material;

    private record Material(Optional<KeyMaterial> key, ServerTrust trust, Contexts contexts) {}

    private ClientTls(Reloading<Material> material) {
        this.material = material;
    }

    /**
     * Loads and checks PEM files or stores. {@code ca} and {@code certificate} may be PKCS#12 or JKS files.
     *
     * @param revocations certificate revocation lists; null for none
     */
    public static ClientTls load(
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            StorePasswords passwords,
            @Nullable Path revocations,
            boolean verifyHost)
            throws TlsException {
        if (certificate == null && key != null) {
            throw new TlsException("the private key " + key + " has no certificate; set ssl.certificate.location");
        }
        Reloading.Loader<Material> loader = () -> {
            Optional<KeyMaterial> identity = certificate == null
                    ? Optional.empty()
                    : Optional.of(KeyMaterial.load(certificate, key == null ? certificate : key, passwords));
            ServerTrust trust = new ServerTrust(
                    Authorities.load(ca, passwords.trustStore(), Revocations.load(revocations)), verifyHost);
            TlsProvider provider =
                    identity.map(KeyMaterial::suitsBoringSsl).orElse(true) ? TlsProvider.AUTO : TlsProvider.JDK;
            return new Material(identity, trust, Contexts.forClient(identity, trust, provider));
        };
        return new ClientTls(new Reloading<>(loader, ca, certificate, key, revocations));
    }

    /** For {@code NettyChannelBuilder.sslContext}. */
    public SslContext grpcContext() {
        return new CurrentContext(() -> material.reload().contexts().grpc());
    }

    /** For other protocols on Netty. */
    public SslContext context() {
        return new CurrentContext(() -> material.reload().contexts().general());
    }

    /** For the JDK's HTTPS clients. A bare socket verifies host names only with the endpoint identification algorithm HTTPS. */
    public SSLContext jdkContext() {
        return Contexts.forJdk(new CurrentKey(() -> material.reload().key()), new CurrentTrust(() -> material.reload()
                .trust()));
    }
}
