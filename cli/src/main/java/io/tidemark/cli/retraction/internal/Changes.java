// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.internal.RetractionClient;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import java.util.List;

/** Finds and changes the rows of a retraction. */
final class Changes {
    private Changes() {}

    /** The rows with this id; at least one. */
    static List<Retraction> find(List<Retraction> all, String id) {
        List<Retraction> rows =
                all.stream().filter(row -> row.getId().equals(id)).toList();
        if (rows.isEmpty()) {
            throw CommandException.failed("there is no retraction " + id + ": see 'tidemark topic retractions'");
        }
        return rows;
    }

    /** The rows without their content, which only a new retraction needs. */
    static List<Retraction> keys(List<Retraction> rows) {
        return rows.stream()
                .map(row -> Retraction.newBuilder()
                        .setId(row.getId())
                        .setTopicId(row.getTopicId())
                        .build())
                .toList();
    }

    /** Applies a validated change. Any failure may follow an attempt that was stored. */
    static void apply(RetractionClient client, RetractionChange change, List<Retraction> rows) {
        try {
            client.change(change, rows);
        } catch (TidemarkException e) {
            throw unknownOutcome(change, rows.get(0).getId(), e);
        }
    }

    static CommandException unknownOutcome(RetractionChange change, String id, TidemarkException cause) {
        String state = change == RetractionChange.RETRACTION_CHANGE_REINSTATE ? " as reinstated" : "";
        return CommandException.failed(
                "the outcome is unknown: " + cause.getMessage() + ". The change is stored if 'tidemark topic"
                        + " retractions' lists " + id + state + "; otherwise run the command again");
    }
}
