// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

/** What nodes and tools both know of a cluster across two sites. */
public final class SiteDefaults {
    /** The cluster config that names the site that leads. Topics do not inherit it. */
    public static final String PRIMARY_RACK = "primary.rack";

    /** Two replicas in each site, so that either site meets the default min.insync.replicas alone. */
    public static final int REPLICATION_FACTOR = 4;

    private SiteDefaults() {}
}
