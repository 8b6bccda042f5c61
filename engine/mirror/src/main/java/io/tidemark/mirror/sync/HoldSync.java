// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the cleanup hold of mirror topics follow their source. The link lists the holds that it has copied, and releases
 * only those: a hold that an operator has placed on the copy stays.
 */
public final class HoldSync {
    private HoldSync() {}

    /** The command that brings the holds up to date; empty if they are. It precedes the creation of missing topics. */
    public static Optional<ChangeMirror.Builder> change(MirrorLink link, TopicSync sync) {
        Set<ByteString> copied = new LinkedHashSet<>(link.getHeldTopicsList());
        Set<ByteString> held = new LinkedHashSet<>();
        ChangeMirror.Builder change = Links.change(link);
        for (TopicSync.Pair pair : sync.followed()) {
            ByteString id = Uuids.toBytes(pair.source().topicId());
            boolean wanted = pair.source().cleanupHeld();
            if (wanted) {
                held.add(id);
            }
            if (wanted != pair.local().status().getCleanupHeld() && (wanted || copied.contains(id))) {
                change.addTopicsBuilder()
                        .setTopicId(Uuids.toBytes(pair.local().topicId()))
                        .setCleanupHeld(wanted);
            }
        }
        sync.missing().values().stream()
                .filter(SourceTopic::cleanupHeld)
                .forEach(topic -> held.add(Uuids.toBytes(topic.topicId())));
        return change.getTopicsCount() == 0 && held.equals(copied)
                ? Optional.empty()
                : Optional.of(change.setLink(link.toBuilder().clearHeldTopics().addAllHeldTopics(held)));
    }
}
