// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.store.ObjectStore.Page;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PastBucketTest {
    /** Every version holds its own id, and a page has at most {@code pageSize} of them. */
    private record History(List<Bucket.Version> versions, int pageSize) implements Bucket {
        @Override
        public Versions listVersions(String prefix, @Nullable String token) {
            List<Version> matches = versions.stream()
                    .filter(version -> version.name().startsWith(prefix))
                    .toList();
            int from = token == null ? 0 : Integer.parseInt(token.substring("at ".length()));
            int to = Math.min(matches.size(), from + pageSize);
            return new Versions(matches.subList(from, to), to < matches.size() ? "at " + to : null);
        }

        @Override
        public byte[] read(Version version, @Nullable Range range) {
            return version.id().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] read(String name, @Nullable Range range) {
            throw new AssertionError("read the current version");
        }

        @Override
        public Page list(String prefix, @Nullable String token, int limit) {
            throw new AssertionError("listed the current versions");
        }

        @Override
        public boolean create(String name, byte[] content, byte[] md5) {
            throw new AssertionError("created");
        }

        @Override
        public void replace(String name, byte[] content, byte[] md5) {
            throw new AssertionError("replaced");
        }

        @Override
        public void delete(String name) {
            throw new AssertionError("deleted");
        }
    }

    @Test
    void randomHistoriesAreListedAndReadAsTheyWereAtEveryPageSize() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            long timeMs = random.nextInt(6);
            List<Bucket.Version> versions = new ArrayList<>();
            SortedMap<String, String> expected = new TreeMap<>();
            List<String> names = List.of("a", "a0", "a1", "b", "c", "d");
            for (String name : names) {
                int first = versions.size();
                for (long fromMs = random.nextInt(7); fromMs < 6; fromMs += 1 + random.nextInt(4)) {
                    boolean deletes = random.nextInt(3) == 0;
                    String id = name + "@" + fromMs;
                    versions.add(first, new Bucket.Version(name, id, 1, fromMs, Long.MAX_VALUE, deletes));
                    if (fromMs <= timeMs) {
                        expected.compute(name, (key, old) -> deletes ? null : id);
                    }
                }
            }
            Bucket history = new History(versions, 1 + random.nextInt(5));

            assertThat(names(new PastBucket(history, timeMs), 1 + random.nextInt(3)))
                    .as("seed %d", seed)
                    .containsExactlyElementsOf(expected.keySet());
            for (String name : names) {
                Bucket past = new PastBucket(history, timeMs);
                if (expected.containsKey(name)) {
                    assertThat(past.read(name, null))
                            .asString(StandardCharsets.UTF_8)
                            .isEqualTo(expected.get(name));
                } else {
                    assertThatThrownBy(() -> past.read(name, null)).hasMessageContaining("did not exist");
                }
            }
        }
    }

    @Test
    void aVersionWithADeletionTimeEndsThenAndNothingCanBeChanged() throws IOException {
        Bucket history = new History(List.of(new Bucket.Version("a", "1", 1, 10, 20, false)), 1);

        assertThat(names(new PastBucket(history, 19), 5)).containsExactly("a");
        assertThat(names(new PastBucket(history, 20), 5)).isEmpty();
        assertThatThrownBy(() -> new PastBucket(history, 19).delete("a")).hasMessageContaining("read-only");
    }

    private static List<String> names(Bucket bucket, int limit) throws IOException {
        List<String> names = new ArrayList<>();
        String token = null;
        do {
            Page page = bucket.list("", token, limit);
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(limit);
            page.entries().forEach(entry -> names.add(entry.key()));
            token = page.nextToken();
        } while (token != null);
        return names;
    }
}
