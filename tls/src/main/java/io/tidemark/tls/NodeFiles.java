// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of a node.
 *
 * @param certificate the node's certificate, followed by any intermediate CAs
 * @param key its private key; may be the same file
 * @param nodeCa the CAs that issue node certificates
 * @param clientCa the CAs that issue user certificates; null for none
 */
public record NodeFiles(
        Path certificate, Path key, Path nodeCa, @Nullable Path clientCa) {}
