// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.v1.Acl;
import java.util.List;
import java.util.Map;

/** The metadata of a source cluster. Thread-safe. Calls block, time out after five seconds, and fail with {@link SourceException}. */
public interface MirrorSource extends AutoCloseable {

    /** Opens an address whose settings are trusted: they can name files. See {@link SourceCredentials}. */
    static MirrorSource open(SourceAddress address) {
        return SourceProvider.of(address).open(address);
    }

    /** The id of the cluster that responds at the address now. */
    String clusterId();

    /** The advertised addresses of its brokers as {@code host:port}, in order. */
    List<String> brokers();

    /** All readable topics except internal ones, ordered by name. */
    List<SourceTopic> topics();

    /** A topic's effective configs, defaults included. It may contain keys and values that this cluster does not accept. */
    Map<String, String> configs(String topic);

    /** The high watermarks of a topic, by partition number. */
    List<Long> endOffsets(SourceTopic topic);

    /** The ids of all consumer groups, in order. */
    List<String> groups();

    /** A group's committed offsets; empty if the group does not exist. */
    List<SourceOffset> groupOffsets(String groupId);

    /** The offsets that groups had at the last {@link #groups}, as far as they are known without a request. Does not block. */
    default Map<String, List<SourceOffset>> listedOffsets() {
        return Map.of();
    }

    /** All ACLs. Some may not be valid in this cluster. */
    List<Acl> acls();

    @Override
    void close();
}
