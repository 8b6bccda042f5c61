// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import java.net.URI;
import java.util.Map;

/** Opens the stores of one URI scheme. Implementations are found by {@link java.util.ServiceLoader}. */
public interface StoreProvider {
    /** The scheme in lower case, such as {@code s3}. */
    String scheme();

    /**
     * Opens a store without writing to it.
     *
     * @param environment variables that hold credentials and endpoints
     * @throws IllegalArgumentException if the URI or one of its options is invalid
     */
    ObjectStore open(URI uri, Map<String, String> environment);
}
