// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image.internal;

import io.tidemark.metadata.image.ClusterImage;
import org.jspecify.annotations.Nullable;

/** The two sites of a cluster with {@code primary.rack}. Each site is one {@code broker.rack}. Pure; any thread. */
public final class Sites {
    /** The cluster config that names the site that leads. */
    public static final String PRIMARY_RACK = "primary.rack";

    private Sites() {}

    /** The rack that should lead; null unless the cluster spans two sites. */
    public static @Nullable String primary(ClusterImage image) {
        return image.clusterConfigs().get(PRIMARY_RACK);
    }
}
