// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStore.Entry;
import io.tidemark.backup.store.ObjectStore.Page;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A versioned bucket as it was at a time by the store's clock, whatever was deleted or overwritten since. Read-only. */
final class PastBucket implements Bucket {
    private static final int KNOWN_MAX = 20_000;

    private final Bucket bucket;
    private final long timeMs;

    /** Recently listed versions, which saves a listing for each read. */
    private final Map<String, Version> known = new ConcurrentHashMap<>();

    PastBucket(Bucket bucket, long timeMs) {
        this.bucket = bucket;
        this.timeMs = timeMs;
    }

    @Override
    public byte[] read(String name, @Nullable Range range) throws IOException {
        Version version = known.get(name);
        if (version == null) {
            version = scan(name, null, 1).versions().stream()
                    .filter(found -> found.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new RequestFailure(Kind.NOT_FOUND, "it did not exist at that time", null));
        }
        return bucket.read(version, range);
    }

    @Override
    public byte[] read(Version version, @Nullable Range range) throws IOException {
        return bucket.read(version, range);
    }

    @Override
    public Versions listVersions(String prefix, @Nullable String token) throws IOException {
        return scan(prefix, token, ObjectStore.PAGE_MAX);
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) throws IOException {
        Versions page = scan(prefix, token, limit);
        List<Entry> entries = page.versions().stream()
                .map(version -> new Entry(version.name(), version.sizeBytes(), version.fromMs()))
                .toList();
        return new Page(entries, page.nextToken());
    }

    /** A token is the bucket's token of the page to read again, and the last name that was returned. */
    private Versions scan(String prefix, @Nullable String token, int limit) throws IOException {
        int split = token == null ? 0 : token.indexOf(' ');
        String pageToken = token == null || split == 0
                ? null
                : URLDecoder.decode(token.substring(0, split), StandardCharsets.UTF_8);
        String after = token == null ? "" : token.substring(split + 1);
        List<Version> found = new ArrayList<>();
        Version newest = null;
        while (true) {
            Versions page = bucket.listVersions(prefix, pageToken);
            for (Version version : page.versions()) {
                if (newest != null && !newest.name().equals(version.name())) {
                    accept(newest, found);
                    if (found.size() == limit) {
                        String resumed = pageToken == null ? "" : URLEncoder.encode(pageToken, StandardCharsets.UTF_8);
                        return new Versions(found, resumed + " " + newest.name());
                    }
                    newest = null;
                }
                if (version.name().compareTo(after) > 0 && version.fromMs() <= timeMs && supersedes(version, newest)) {
                    newest = version;
                }
            }
            if (page.nextToken() == null) {
                Optional.ofNullable(newest).ifPresent(last -> accept(last, found));
                return new Versions(found, null);
            }
            if (page.nextToken().equals(pageToken)) {
                throw new RequestFailure(Kind.MISCONFIGURED, "the server repeats a page", null);
            }
            pageToken = page.nextToken();
        }
    }

    /** Times may be rounded to seconds. An object that seems to be created and deleted at once counts as present. */
    private static boolean supersedes(Version version, @Nullable Version other) {
        return other == null
                || version.fromMs() > other.fromMs()
                || (version.fromMs() == other.fromMs() && (other.isMarker() || version.untilMs() > other.untilMs()));
    }

    private void accept(Version version, List<Version> found) {
        if (!version.isMarker() && version.untilMs() > timeMs) {
            if (known.size() >= KNOWN_MAX) {
                known.clear();
            }
            known.put(version.name(), version);
            found.add(version);
        }
    }

    @Override
    public boolean create(String name, byte[] content, byte[] md5) {
        throw readOnly();
    }

    @Override
    public void replace(String name, byte[] content, byte[] md5) {
        throw readOnly();
    }

    @Override
    public void delete(String name) {
        throw readOnly();
    }

    @Override
    public void close() {
        bucket.close();
    }

    private static RequestFailure readOnly() {
        return new RequestFailure(Kind.MISCONFIGURED, "an earlier state of a bucket is read-only", null);
    }
}
