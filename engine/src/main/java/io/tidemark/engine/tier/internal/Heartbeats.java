// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.TierIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The objects {@code TIER_ID/heartbeats/NUMBER-RANDOM-PERIOD}, which show who uses a tier id. A cluster commits each name before it
 * writes the object, so a name that its metadata lacks comes from another history, such as a copy of its disks.
 *
 * @param known the cluster's row
 * @param stored the names in the store, in ascending order
 */
public record Heartbeats(TierIdentity known, List<String> stored) {
    private static final Pattern NAME = Pattern.compile("0\\d{18}-[0-9a-f]{16}-\\d{1,6}");
    private static final long PERIOD_MAX_MS = 5_000;

    public static String prefix(String tierId) {
        return tierId + "/heartbeats/";
    }

    /** The names under a tier id, in ascending order. Blocks. */
    public static List<String> list(TierStore store, String tierId) throws TierException {
        List<String> names = new ArrayList<>();
        String prefix = prefix(tierId);
        store.list(prefix, key -> names.add(key.substring(prefix.length())));
        return names.stream().filter(NAME.asMatchPredicate()).toList();
    }

    /** The time between the heartbeats of a cluster with this deletion delay. */
    public static long periodMs(long deleteDelayMs) {
        return Math.min(PERIOD_MAX_MS, deleteDelayMs / 4);
    }

    /** The period of the cluster that wrote a listed name. */
    public static long periodMs(String name) {
        return Math.min(PERIOD_MAX_MS, Long.parseLong(name.substring(name.lastIndexOf('-') + 1)));
    }

    /** The row with one more heartbeat. Its number exceeds every stored one, so that no other history takes it for an old one. */
    public TierIdentity next(long random, long periodMs) {
        long number = Stream.concat(known.getHeartbeatsList().stream(), stored.stream())
                .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('-'))))
                .max()
                .orElse(0);
        List<String> own = new ArrayList<>(known.getHeartbeatsList());
        own.add(String.format(Locale.ROOT, "%019d-%016x-%d", number + 1, random, periodMs));
        return TierIdentity.newBuilder()
                .setTierId(known.getTierId())
                .addAllHeartbeats(newest(own))
                .addAllForeignHeartbeats(
                        newest(stored.stream().filter(this::isForeign).toList()))
                .build();
    }

    /** The stored names to delete once the next heartbeat is written. Foreign ones stay until an operator removes them. */
    public List<String> obsolete() {
        return stored.stream().filter(name -> !isForeign(name)).toList();
    }

    /** A name from before the remembered ones is a write that arrived late, unless it was found to be foreign in its time. */
    private boolean isForeign(String name) {
        List<String> own = known.getHeartbeatsList();
        return known.getForeignHeartbeatsList().contains(name)
                || (!own.contains(name) && (own.size() < Tiers.HEARTBEATS_MAX || name.compareTo(own.get(0)) > 0));
    }

    private static List<String> newest(List<String> names) {
        return names.subList(Math.max(0, names.size() - Tiers.HEARTBEATS_MAX), names.size());
    }

    /** Why the cluster deletes nothing, and what to do; empty if it is alone. */
    public static String hold(TierIdentity known) {
        int count = known.getForeignHeartbeatsCount();
        return count == 0
                ? ""
                : "this cluster did not write the object " + prefix(known.getTierId())
                        + known.getForeignHeartbeats(count - 1)
                        + ", so a copy of it uses the same objects, or it runs on old disks or a recovered quorum;"
                        + " remove that object once no other copy will run again";
    }
}
