// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of all commits up to one. A checkpoint stores it.
 *
 * @param hash the checksum of that commit
 * @param indexes the keys of the index objects, in order
 * @param tail the entries that follow the last index object
 * @param missed null if there are none
 */
public record RepositoryState(
        long commit,
        String hash,
        List<Author> authors,
        long listedMs,
        int nextTimelineId,
        List<TopicHistory> topics,
        List<Timeline> timelines,
        List<String> indexes,
        Index tail,
        List<Change.Retired> retired,
        @Nullable List<MissedTopic> missed) {
    public static final RepositoryState EMPTY =
            new RepositoryState(0, "", List.of(), -1, 0, List.of(), List.of(), List.of(), Index.EMPTY, List.of());

    public RepositoryState {
        missed = missed == null || missed.isEmpty() ? null : List.copyOf(missed);
    }

    /** Without missed topics. */
    public RepositoryState(
            long commit,
            String hash,
            List<Author> authors,
            long listedMs,
            int nextTimelineId,
            List<TopicHistory> topics,
            List<Timeline> timelines,
            List<String> indexes,
            Index tail,
            List<Change.Retired> retired) {
        this(commit, hash, authors, listedMs, nextTimelineId, topics, timelines, indexes, tail, retired, null);
    }

    public Catalog toCatalog() {
        return new Catalog(listedMs, topics, timelines, missed == null ? List.of() : missed);
    }

    public Optional<Author> author(Author.Role role) {
        return authors.stream().filter(author -> author.role() == role).findAny();
    }

    /** The state after the next commit, whose checksum is {@code nextHash}. */
    public RepositoryState apply(Commit next, String nextHash) {
        return new StateDraft(this).apply(next, nextHash);
    }
}
