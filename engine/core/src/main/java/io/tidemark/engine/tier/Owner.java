// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import org.jspecify.annotations.Nullable;

/**
 * The object {@code owner} in a partition's prefix, which gives the deletion of its objects to another cluster.
 *
 * @param tierId that of the cluster that has taken them over
 * @param lastHeartbeat that of the prefix's own cluster at the first takeover, marked unless an operator confirmed that it had
 *     stopped. A reader that does not know the mark takes a marked one for that of a cluster that has returned, and so deletes nothing either.
 */
public record Owner(String tierId, String lastHeartbeat) {
    private static final String UNCONFIRMED = "unconfirmed ";

    /** The component for a first takeover. */
    public static String lastHeartbeat(String heartbeat, boolean isConfirmed) {
        return isConfirmed ? heartbeat : UNCONFIRMED + heartbeat;
    }

    public static String key(String prefix) {
        return prefix + "owner";
    }

    /** Null while the objects belong to the tier that the prefix names. Blocks. */
    public static @Nullable Owner read(TierStore store, String prefix) throws TierException {
        String text = store.text(key(prefix));
        if (text == null) {
            return null;
        }
        String[] parts = text.split(" ", 2);
        return new Owner(parts[0], parts.length == 2 ? parts[1] : "");
    }

    /** Whether the prefix's own cluster has run since the takeover, and no operator has removed its heartbeat since. Blocks. */
    boolean isContested(TierStore store, String prefix) throws TierException {
        Heartbeat heartbeat = Heartbeat.read(store, TierKey.tierId(prefix));
        return heartbeat != null && !heartbeat.toString().equals(lastHeartbeat.replace(UNCONFIRMED, ""));
    }

    /** Whether only its silence suggests that the prefix's own cluster has stopped. Removing its heartbeat confirms that. Blocks. */
    boolean isUnconfirmed(TierStore store, String prefix) throws TierException {
        return lastHeartbeat.startsWith(UNCONFIRMED) && Heartbeat.read(store, TierKey.tierId(prefix)) != null;
    }

    @Override
    public String toString() {
        return tierId + " " + lastHeartbeat;
    }
}
