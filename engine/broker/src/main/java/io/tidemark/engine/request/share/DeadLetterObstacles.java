// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.ShareSettings.DeadLetterTopic;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.TopicState;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the metadata alone why a group's dead letters cannot be written. Thread-safe.
 *
 * @param audits whether a denial goes to the audit log, as for a write but not for a report
 */
record DeadLetterObstacles(ShareParts parts, boolean audits) {
    static final String ENABLE = "errors.deadletterqueue.group.enable";

    private static final int TOPIC_NAME_MAX_CHARS = 249;
    private static final String NOT_WRITABLE =
            " is read-only, a mirror or being restored; make it writable, or choose another topic";

    /** The cause and its remedy; null if there is none. {@code sources} are the topics that the group reads. */
    @Nullable
    String find(DeadLetterTopic config, Collection<String> sources) {
        String name = "topic \"" + config.name() + "\"";
        String prefix = parts.settings().deadLetterPrefix();
        if (GroupConfigs.isUnconfirmed(config.authors())) {
            return "the group's configs were copied from another cluster, and " + name + " is not part of that copy;"
                    + " to confirm it, set " + GroupConfigs.DEAD_LETTER_TOPIC.name() + " with 'tidemark group alter'";
        } else if (!config.name().startsWith(prefix)) {
            return name + " does not start with \"" + prefix + "\"; see errors.deadletterqueue.topic.name.prefix";
        }
        // The denials come first, because they do not reveal whether the topic exists.
        String denial = denial(config, Permission.TOPIC_WRITE, config.name());
        for (String source : sources) {
            denial = denial == null && config.copiesRecords() ? denial(config, Permission.TOPIC_READ, source) : denial;
        }
        TopicImage target = parts.image().topic(config.name());
        if (denial != null) {
            return denial;
        } else if (target != null) {
            return unsuitable(config, name, target);
        }
        return !parts.settings().createsNamedTopics()
                ? name + " does not exist; create it with " + ENABLE + "=true"
                : denial(config, Permission.TOPIC_CREATE, config.name());
    }

    /** As {@link #find}, for the default topic of a source. It needs no config of its own, since its name reserves it. */
    @Nullable
    String findInDefault(String topic) {
        String name = "topic \"" + topic + "\"";
        TopicImage target = parts.image().topic(topic);
        if (topic.length() > TOPIC_NAME_MAX_CHARS) {
            return name + " would have more than " + TOPIC_NAME_MAX_CHARS + " characters; set "
                    + GroupConfigs.DEAD_LETTER_TOPIC.name() + " with 'tidemark group alter'";
        } else if (target != null && parts.topics().compaction(target) != null) {
            return name + " is compacted, and so would lose letters; set cleanup.policy=delete on it";
        } else if (target != null && target.state() != TopicState.TOPIC_STATE_WRITABLE) {
            return name + NOT_WRITABLE;
        }
        return null;
    }

    private @Nullable String unsuitable(DeadLetterTopic config, String name, TopicImage target) {
        // On a standby, the topic is promoted together with the queue.
        boolean isStandby = config.isMirrored() && target.state() == TopicState.TOPIC_STATE_MIRROR;
        if (!Boolean.parseBoolean(target.configs().get(ENABLE))) {
            return name + " does not accept them; set " + ENABLE + "=true on it";
        } else if (!config.copiesRecords() && parts.topics().compaction(target) != null) {
            return name + " is compacted, and so refuses letters without a key; set cleanup.policy=delete on it";
        } else if (target.state() != TopicState.TOPIC_STATE_WRITABLE && !isStandby) {
            return name + NOT_WRITABLE;
        }
        return null;
    }

    private @Nullable String denial(DeadLetterTopic config, Permission permission, String topic) {
        Authorizer authorizer = parts.path().authorizer();
        for (DeadLetterAuthor author : config.authors()) {
            RequestContext context = contextOf(author);
            boolean isAllowed = audits
                    ? authorizer.check(context, permission, topic) == null
                    : authorizer.allows(context, permission, topic);
            if (!isAllowed) {
                Refusal denied = Authorizer.denial(context, permission, topic);
                return authorizer.isReady()
                        ? denied.message() + "; grant it, or set the group's dead-letter configs as another user"
                        : "this node has not loaded the current ACLs yet";
            }
        }
        return null;
    }

    static RequestContext contextOf(DeadLetterAuthor author) {
        return new RequestContext(Principal.user(author.getUser()), "dead letters", "[" + author.getHost() + "]:0", "");
    }
}
