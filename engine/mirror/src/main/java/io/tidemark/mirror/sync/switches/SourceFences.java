// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import static io.tidemark.mirror.sync.switches.Next.after;
import static io.tidemark.mirror.sync.switches.Next.ask;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;

import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.sync.Fencing;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.switches.SwitchRequest.AlterTopics;
import io.tidemark.mirror.sync.switches.SwitchRequest.Commit;
import io.tidemark.mirror.sync.switches.SwitchRequest.FenceNames;
import io.tidemark.mirror.sync.switches.SwitchRequest.ListSelectable;
import io.tidemark.mirror.sync.switches.SwitchRequest.ListTopics;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** The exchanges with a Tidemark source that several steps share. Each continues with {@code then}. */
record SourceFences(SwitchMachine machine, MirrorLink link) {
    private static final int CHUNK = 500;

    /** The source's current topics, matched with the link's. */
    Next<String> list(Function<SwitchedTopics, Next<String>> then) {
        return ask(
                new ListTopics(link),
                all -> MirrorLinks.isFollowing(link)
                        ? then.apply(SwitchedTopics.of(machine.image(), link, all, List::of))
                        : ask(
                                new ListSelectable(),
                                listed -> then.apply(SwitchedTopics.of(machine.image(), link, all, () -> listed))));
    }

    /** Makes the source refuse writable topics under the names that the link selects, if it can. */
    Next<String> fenceNames(Supplier<Next<String>> then) {
        return after(new FenceNames(link, true), then);
    }

    /** Makes the writable topics read-only, and continues with whether all were closed to producers already. */
    Next<String> fence(List<TopicDescription> topics, Function<Boolean, Next<String>> then) {
        List<TopicAlteration> alterations = fencing().fence(topics);
        boolean wereClosed = alterations.isEmpty()
                && topics.stream().noneMatch(topic -> topic.getStatus().getState() == TOPIC_STATE_PROMOTING);
        return alter(alterations, false, () -> then.apply(wereClosed));
    }

    /** Undoes the fence of an aborted switchover, and continues with whether nothing was left to undo. */
    Next<String> unfence(List<TopicDescription> topics, Function<Boolean, Next<String>> then) {
        List<TopicAlteration> all = fencing().unfence(topics);
        List<TopicAlteration> openings =
                all.stream().filter(TopicAlteration::hasState).toList();
        List<TopicAlteration> marks =
                all.stream().filter(each -> !each.hasState()).toList();
        // A topic that the link may not alter can be the reason for the abort, and cannot be fenced late either.
        return alter(openings, false, () -> alter(marks, true, () -> then.apply(openings.isEmpty())));
    }

    /** Continues with the link's {@code fence_version}, for topics that are fenced. */
    Next<String> version(SwitchedTopics topics, LongFunction<Next<String>> then) {
        return then.apply(fencing().versionFor(topics.originals()));
    }

    /** Ends the attempt of a coordinator that has missed the end of its step, and must not change the source again. */
    Next<String> ifUnchanged(Supplier<Next<String>> then) {
        return after(new Commit(Links.change(link)), then);
    }

    private Fencing fencing() {
        return new Fencing(machine.image().clusterId(), link);
    }

    private Next<String> alter(List<TopicAlteration> alterations, boolean mayBeDenied, Supplier<Next<String>> then) {
        if (alterations.isEmpty()) {
            return then.get();
        }
        int count = Math.min(CHUNK, alterations.size());
        return ifUnchanged(() -> after(
                new AlterTopics(alterations.subList(0, count), mayBeDenied),
                () -> alter(alterations.subList(count, alterations.size()), mayBeDenied, then)));
    }
}
