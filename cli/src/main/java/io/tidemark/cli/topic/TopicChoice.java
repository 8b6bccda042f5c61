// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.v1.TopicListing;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Chooses among the live and deleted topics of one name, and never guesses. */
final class TopicChoice {
    @Option(names = "--id", paramLabel = "ID", description = "The topic's id, if several topics have had this name.")
    private String id = "";

    boolean isGiven() {
        return !id.isEmpty();
    }

    /** @param absent the error if there is no such topic */
    TopicListing among(Stream<TopicListing> topics, String name, String absent) {
        List<TopicListing> named =
                topics.filter(topic -> topic.getName().equals(name)).toList();
        if (named.isEmpty()) {
            throw CommandException.failed(absent);
        }
        List<TopicListing> chosen = named.stream()
                .filter(topic -> id.isEmpty() || idOf(topic).equals(id.strip().toLowerCase(Locale.ROOT)))
                .toList();
        if (chosen.size() != 1) {
            throw CommandException.failed((chosen.isEmpty()
                            ? "no topic named " + name + " has the id " + id
                            : chosen.size() + " topics have the name " + name)
                    + "; nothing was changed. Pass --id with one of: "
                    + named.stream().map(TopicChoice::describe).collect(Collectors.joining("; ")));
        }
        return chosen.get(0);
    }

    static String idOf(TopicListing topic) {
        return TopicJson.uuid(topic.getTopicId());
    }

    private static String describe(TopicListing topic) {
        String state = topic.getPurgeAtMs() == 0
                ? "live"
                : "deleted, kept until " + Instant.ofEpochMilli(topic.getPurgeAtMs());
        return idOf(topic) + " (" + topic.getPartitionCount() + " partition(s), " + state + ")";
    }
}
