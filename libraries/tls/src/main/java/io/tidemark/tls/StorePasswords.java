// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import org.jspecify.annotations.Nullable;

/**
 * The passwords of TLS files; null where a file has none.
 *
 * @param key decrypts the private key; defaults to the key store's password
 * @param keyStore opens a PKCS#12 or JKS key store; defaults to the key's password
 * @param trustStore opens a PKCS#12 or JKS store of CAs
 */
public record StorePasswords(
        @Nullable String key,
        @Nullable String keyStore,
        @Nullable String trustStore) {
    /** Fills in the defaults. */
    public StorePasswords {
        key = key == null ? keyStore : key;
        keyStore = keyStore == null ? key : keyStore;
    }

    /** Omits the passwords. */
    @Override
    public String toString() {
        return "StorePasswords";
    }
}
