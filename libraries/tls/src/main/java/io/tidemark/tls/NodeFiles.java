// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The TLS files of a node. Certificates and CAs are PEM files, or PKCS#12 or JKS stores.
 *
 * @param certificate the node's certificate, followed by any intermediate CAs
 * @param key its private key; may be the same file
 * @param nodeCa the CAs that issue node certificates
 * @param clientCa the CAs that issue user certificates; null for none
 * @param keyPassword holds the password of the key or its store; null for none
 * @param trustStorePassword holds the password of the CAs' stores; null for none
 * @param revocations certificate revocation lists; null for none
 */
public record NodeFiles(
        Path certificate,
        Path key,
        Path nodeCa,
        @Nullable Path clientCa,
        @Nullable Path keyPassword,
        @Nullable Path trustStorePassword,
        @Nullable Path revocations) {}
