// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The object {@code TIER_ID/heartbeat}, which shows who uses a tier id. A cluster commits each name before it writes it, so a name that
 * its metadata lacks comes from another history, such as a copy of its disks. All evidence is read by key, never from a listing.
 *
 * @param name {@code NUMBER-RANDOM}
 * @param writtenMs by the writer's clock; it makes a repeated name a new sign of life
 * @param periodMs how often the cluster reads the heartbeat and the call
 * @param intervalMs when the next heartbeat follows without a call
 */
public record Heartbeat(String name, long writtenMs, long periodMs, long intervalMs) {
    private static final long PERIOD_MAX_MS = 5_000;
    private static final Pattern FORM = Pattern.compile("(0\\d{18}-[0-9a-f]{16}) (\\d{1,18}) (\\d{1,4}) (\\d{1,9})");

    /** Stands for content of another form, which this cluster cannot have written. */
    private static final Heartbeat UNREADABLE = new Heartbeat("unreadable", 0, PERIOD_MAX_MS, PERIOD_MAX_MS);

    public static String key(String tierId) {
        return tierId + "/heartbeat";
    }

    /** While this object exists, no cluster with the tier id deletes anything. Only an operator removes it. */
    public static String sharedKey(String tierId) {
        return tierId + "/shared";
    }

    /** Another cluster changes this object to ask for a heartbeat. */
    public static String callKey(String tierId) {
        return tierId + "/call";
    }

    /** The period of a cluster with this deletion delay. */
    public static long periodMs(long deleteDelayMs) {
        return Math.min(PERIOD_MAX_MS, deleteDelayMs / 4);
    }

    /** Null if the store has none. Blocks. */
    public static @Nullable Heartbeat read(TierStore store, String tierId) throws TierException {
        String text = store.text(key(tierId));
        return text == null ? null : parse(text);
    }

    static Heartbeat parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? new Heartbeat(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4)))
                : UNREADABLE;
    }

    @Override
    public String toString() {
        return name + " " + writtenMs + " " + periodMs + " " + intervalMs;
    }

    /** A name from before the remembered ones is a write that arrived late, because each history counts on from the stored number. */
    public boolean isForeign(TierIdentity known) {
        List<String> own = known.getHeartbeatsList();
        return known.getForeignHeartbeatsList().contains(name)
                || (!own.contains(name) && (own.size() < Tiers.HEARTBEATS_MAX || name.compareTo(own.get(0)) > 0));
    }

    /**
     * The row with one more heartbeat.
     *
     * @param foreign the name that shows the objects to be shared; null if they are not
     */
    public static TierIdentity next(
            TierIdentity known, @Nullable Heartbeat stored, @Nullable String foreign, long random) {
        long number = Math.max(number(Tiers.lastHeartbeat(known)), stored == null ? 0 : number(stored.name));
        List<String> own = new ArrayList<>(known.getHeartbeatsList());
        own.add(String.format(Locale.ROOT, "%019d-%016x", number + 1, random));
        return TierIdentity.newBuilder()
                .setTierId(known.getTierId())
                .addAllHeartbeats(own.subList(Math.max(0, own.size() - Tiers.HEARTBEATS_MAX), own.size()))
                .addAllForeignHeartbeats(foreign == null ? List.of() : List.of(foreign))
                .build();
    }

    private static long number(String name) {
        return name.contains("-") ? Long.parseLong(name.substring(0, name.indexOf('-'))) : 0;
    }

    /** Why the cluster deletes nothing, and what to do; empty if it is alone. */
    public static String hold(TierIdentity known) {
        return !Tiers.isShared(known)
                ? ""
                : "the store has had a heartbeat that this cluster did not write, so a copy of it uses the same objects,"
                        + " or it runs on old disks or a recovered quorum; remove the object "
                        + sharedKey(known.getTierId())
                        + " once no other copy will run again; later uploads that this cluster lacks stay preserved";
    }
}
