// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;

import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Orders the requests with which the mirror links of other clusters make a topic read-only and writable again. */
final class TopicFences {
    private static final int FENCES_MAX = 16;
    private static final int HOLDER_MAX_CHARS = 512;

    private TopicFences() {}

    /** Why the alteration's fence is refused; null if it is not. */
    static @Nullable String problem(TopicStatus before, TopicAlteration alteration) {
        TopicFence wanted = alteration.getFence();
        if (wanted.getHolder().isEmpty() || wanted.getHolder().length() > HOLDER_MAX_CHARS) {
            return "the holder of a fence must have 1 to " + HOLDER_MAX_CHARS + " characters";
        }
        // A failover is never undone, and must fence even if its cluster was started from older data. Nor may the
        // fences that a topic's owner has recorded fail its request, which also covers the topics of others.
        if (wanted.getActive() && alteration.getCleanupHeld()) {
            return null;
        } else if (versionOf(before, wanted.getHolder()) > wanted.getVersion()) {
            return "a later request of mirror " + wanted.getHolder() + " has overtaken this one";
        }
        return others(before, wanted).stream().filter(TopicFence::getActive).count() >= FENCES_MAX
                ? FENCES_MAX + " mirrors have made it read-only already, which is the limit"
                : null;
    }

    /** Records the fence, and keeps the topic read-only while another link needs that. */
    static void record(TopicStatus before, TopicFence wanted, TopicStatus.Builder after) {
        List<TopicFence> fences = others(before, wanted);
        if (fences.stream().anyMatch(TopicFence::getActive)) {
            after.setState(TOPIC_STATE_READ_ONLY);
        }
        if (fences.size() >= FENCES_MAX) {
            fences.remove(fences.stream()
                    .filter(fence -> !fence.getActive())
                    .findFirst()
                    .orElse(fences.get(0)));
        }
        after.clearFences()
                .addAllFences(fences)
                .addFencesBuilder()
                .setHolder(wanted.getHolder())
                .setActive(wanted.getActive())
                .setFailedOverMs(wanted.getFailedOverMs())
                .setVersion(Math.max(wanted.getVersion(), versionOf(before, wanted.getHolder())));
    }

    /** Fences end with the read-only state. Their versions stay, so that a late request is still refused. */
    static void endUnlessReadOnly(TopicStatus.Builder status) {
        for (int i = 0; status.getState() != TOPIC_STATE_READ_ONLY && i < status.getFencesCount(); i++) {
            status.setFences(i, status.getFences(i).toBuilder().setActive(false));
        }
    }

    private static List<TopicFence> others(TopicStatus status, TopicFence wanted) {
        List<TopicFence> others = new ArrayList<>(status.getFencesList());
        others.removeIf(fence -> fence.getHolder().equals(wanted.getHolder()));
        return others;
    }

    private static long versionOf(TopicStatus status, String holder) {
        return status.getFencesList().stream()
                .filter(fence -> fence.getHolder().equals(holder))
                .mapToLong(TopicFence::getVersion)
                .findFirst()
                .orElse(0);
    }
}
