// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The object store of a run. It outlives every process. */
public final class SimStore implements TierStore {
    private final Prng prng;
    private NavigableMap<String, byte[]> objects = new TreeMap<>();
    private double failureChance;
    private long latencyMicros = 20_000;
    private long deletions;
    private boolean keepsVersions;
    private boolean deletionsShowVersions;
    private boolean hasOldVersions;
    private Predicate<String> isDenied = key -> false;
    private Consumer<String> afterPut = key -> {};

    public SimStore(Prng prng) {
        this.prng = prng;
    }

    /** How often a broker's call fails; 1 is an outage. A write that fails may still take effect, except in an outage. */
    public void setFailureChance(double chance) {
        failureChance = chance;
    }

    /** How long a step of an upload, or the load of a block, takes at most. It takes at least half as long. */
    public void setLatencyMs(long ms) {
        latencyMicros = ms * 1000;
    }

    long latencyMicros() {
        return prng.between(latencyMicros / 2, latencyMicros);
    }

    /** Runs after each write of a broker has taken effect. */
    public void afterPut(Consumer<String> action) {
        afterPut = action;
    }

    /** Brokers can neither write nor delete these keys. */
    public void deny(Predicate<String> keys) {
        isDenied = keys;
    }

    /** From now on, it reports to brokers that it is versioned. */
    public void keepVersions() {
        keepsVersions = true;
    }

    /** It was versioned once, which a broker learns only from a listing. */
    public void keepOldVersions() {
        hasOldVersions = true;
    }

    /** From now on, it is versioned, which a broker learns only from a deletion of its own. */
    public void keepVersionsUnnoticed() {
        deletionsShowVersions = true;
    }

    /** From now on, this is the same bucket as another run's. */
    public void share(SimStore other) {
        objects = other.objects;
    }

    public SortedSet<String> keys() {
        return Collections.unmodifiableSortedSet(objects.navigableKeySet());
    }

    public long deletions() {
        return deletions;
    }

    @Override
    public void put(String key, byte[] content) {
        objects.put(key, content);
    }

    @Override
    public void replace(String key, byte[] content) {
        put(key, content);
    }

    @Override
    public byte[] get(String key) throws TierException {
        byte[] content = objects.get(key);
        if (content == null) {
            throw TierException.missing(key);
        }
        return content;
    }

    @Override
    public byte[] get(String key, long position, int length) throws TierException {
        return Arrays.copyOfRange(get(key), (int) position, (int) position + length);
    }

    @Override
    public void list(String prefix, KeyVisitor visitor) throws TierException {
        for (String key :
                List.copyOf(objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet())) {
            visitor.accept(key);
        }
    }

    @Override
    public void delete(String key) {
        deletions += objects.remove(key) == null ? 0 : 1;
    }

    /** The store as a broker reaches it, with its failures. */
    TierStore reachedBy(SimProcess broker) {
        return new Remote(broker);
    }

    private final class Remote implements TierStore {
        private final SimProcess broker;
        private boolean hasSeenVersions;

        Remote(SimProcess broker) {
            this.broker = broker;
        }

        private SimStore reach() throws TierException {
            if (!broker.isAlive() || (failureChance > 0 && prng.chance(failureChance))) {
                broker.world().reached("tier store fails");
                throw TierException.unavailable("a simulated failure", null);
            }
            return SimStore.this;
        }

        private SimStore change(String key) throws TierException {
            if (isDenied.test(key)) {
                throw TierException.unavailable("access to " + key + " is denied", null);
            }
            return reach();
        }

        @Override
        public void put(String key, byte[] content) throws TierException {
            change(key).put(key, content);
            afterPut.accept(key);
            SimStore unused = reach();
        }

        @Override
        public void replace(String key, byte[] content) throws TierException {
            put(key, content);
        }

        @Override
        public boolean mayHaveVersions(String prefix) throws TierException {
            return keepsVersions() || reach().hasOldVersions;
        }

        @Override
        public boolean keepsVersions() {
            return keepsVersions || hasSeenVersions;
        }

        @Override
        public byte[] get(String key) throws TierException {
            return reach().get(key);
        }

        @Override
        public byte[] get(String key, long position, int length) throws TierException {
            return reach().get(key, position, length);
        }

        @Override
        public void list(String prefix, KeyVisitor visitor) throws TierException {
            reach().list(prefix, visitor);
        }

        @Override
        public void delete(String key) throws TierException {
            change(key).delete(key);
            hasSeenVersions |= deletionsShowVersions;
        }
    }

    @Override
    public boolean keepsVersions() {
        return false;
    }
}
