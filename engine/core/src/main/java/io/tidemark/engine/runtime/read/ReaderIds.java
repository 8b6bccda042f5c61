// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.metadata.image.PartitionKey;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The hashes under which brokers know a user's readers of one partition since one promotion. A fetch names no group, so only its
 * user, host and client id connect it to a commit. Brokers exchange these hashes, so their definition must not change.
 */
public record ReaderIds(String principal, String host, String clientId, PartitionKey key, int forkEpoch) {
    /** The default client id of Kafka's Java consumer names its group. */
    private static final Pattern DEFAULT_ID = Pattern.compile("consumer-(.{1,255})-[0-9]{1,10}");

    private static final long FACTOR = 0x9E3779B97F4A7C15L;

    /** Every id that this reader's fetch counts for. */
    public long[] ofFetch() {
        Matcher named = DEFAULT_ID.matcher(clientId);
        String groupId = named.matches() ? named.group(1) : "";
        return new long[] {
            ofClient(clientId, true), ofClient(clientId, false), ofGroup(groupId, true), ofGroup(groupId, false)
        };
    }

    /** The readers with a client id, on this host or on any. */
    public long ofClient(String id, boolean isOnHost) {
        return hash(1, id, isOnHost);
    }

    /** The readers whose client ids name a group; for the empty id, those that name none. */
    public long ofGroup(String groupId, boolean isOnHost) {
        return hash(2, groupId, isOnHost);
    }

    private long hash(int kind, String name, boolean isOnHost) {
        long hash = mix(key.topicId().getMostSignificantBits(), key.topicId().getLeastSignificantBits());
        hash = mix(mix(mix(hash, key.partition()), forkEpoch), kind);
        return mix(mix(mix(hash, principal), isOnHost ? host : ""), name);
    }

    public static long mix(long hash, String text) {
        long mixed = mix(hash, text.length());
        for (int i = 0; i < text.length(); i++) {
            mixed = mix(mixed, text.charAt(i));
        }
        return mixed;
    }

    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) * FACTOR;
        return mixed ^ (mixed >>> 32);
    }
}
