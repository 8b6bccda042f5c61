// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "set-state", description = "Make a topic read-only or writable.")
final class TopicSetState extends NamedTopicChange {
    private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);

    @Parameters(index = "1", paramLabel = "STATE", description = "read-only or writable.")
    private String state = "";

    TopicSetState(Session session) {
        super(session, "altered");
    }

    @Override
    void change(Admin admin, String name) {
        TopicState wanted =
                switch (state) {
                    case "read-only" -> TopicState.TOPIC_STATE_READ_ONLY;
                    case "writable" -> TopicState.TOPIC_STATE_WRITABLE;
                    default -> throw CommandException.usage("unknown state '" + state + "': use read-only or writable");
                };
        TopicDescription topic = TopicText.requireFound(admin.describeTopics(List.of(name)));
        if (topic.getStatus().getState() == TopicState.TOPIC_STATE_RESTORING) {
            throw CommandException.failed("topic " + name + " is incomplete: finish its restore or delete it");
        }
        admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(topic.getTopicId())
                .setState(wanted)
                .build()));
        if (wanted == TopicState.TOPIC_STATE_WRITABLE && topic.getStatus().getOriginsCount() > 0) {
            awaitPromotion(admin, name);
        }
    }

    /** A former mirror topic with retractions records its log ends first. */
    private static void awaitPromotion(Admin admin, String name) {
        long deadlineNs = System.nanoTime() + PROMOTION_TIMEOUT.toNanos();
        while (TopicText.requireFound(admin.describeTopics(List.of(name)))
                        .getStatus()
                        .getState()
                == TopicState.TOPIC_STATE_PROMOTING) {
            if (System.nanoTime() - deadlineNs > 0 || Thread.currentThread().isInterrupted()) {
                throw CommandException.failed(
                        "topic " + name + " is not writable yet: each partition takes writes once"
                                + " enough replicas are in sync to end its retractions at the log end; see 'tidemark cluster health'");
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    @Override
    String line(String topic) {
        return "Topic " + topic + " is " + state + ".";
    }
}
