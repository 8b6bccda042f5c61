// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the latest key. A handshake requests the certificate and the key separately, so each pair has its own alias, and the
 * previous pair stays available. The CAs that a server lists are ignored: a foreign certificate should be refused, not withheld.
 */
final class CurrentKey extends X509ExtendedKeyManager {
    private final Supplier<Optional<KeyMaterial>> source;
    private final Map<String, KeyMaterial> recent = new ConcurrentHashMap<>();
    private int generation;

    CurrentKey(Supplier<Optional<KeyMaterial>> source) {
        this.source = source;
    }

    private synchronized @Nullable String alias() {
        KeyMaterial latest = source.get().orElse(null);
        if (latest == null) {
            return null;
        }
        if (!latest.equals(recent.get(Integer.toString(generation)))) {
            recent.remove(Integer.toString(generation - 1));
            recent.put(Integer.toString(++generation), latest);
        }
        return Integer.toString(generation);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        KeyMaterial material = recent.get(alias);
        return material == null ? null : material.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        KeyMaterial material = recent.get(alias);
        return material == null ? null : material.key();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return Stream.ofNullable(alias()).toArray(String[]::new);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias();
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias();
    }
}
