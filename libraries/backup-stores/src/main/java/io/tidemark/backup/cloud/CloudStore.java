// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectKeys;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import io.tidemark.backup.store.StoreUri;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The objects under one prefix of a bucket. */
final class CloudStore implements ObjectStore {
    private final StoreUri uri;
    private final Bucket bucket;
    private final Requests requests;

    CloudStore(StoreUri uri, Bucket bucket) {
        this(uri, bucket, new Requests(uri.timeout(), uri.attempts()));
    }

    private CloudStore(StoreUri uri, Bucket bucket, Requests requests) {
        this.uri = uri;
        this.bucket = bucket;
        this.requests = requests;
    }

    @Override
    public String location() {
        return uri.location();
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        ObjectKeys.checkCreate(key, content);
        byte[] md5 = md5(content);
        return requests.write(action("write", key), () -> createOrCompare(uri.prefix() + key, content, md5));
    }

    /**
     * Only success is conclusive. "It exists" may refer to an earlier attempt whose reply was lost, and a broken
     * connection may hide either outcome. The object's content decides.
     */
    private boolean createOrCompare(String name, byte[] content, byte[] md5) throws InterruptedException {
        RequestFailure inconclusive;
        try {
            if (requests.once(() -> bucket.create(name, content, md5))) {
                return true;
            }
            inconclusive = new RequestFailure(Kind.UNAVAILABLE, "it is reported to exist, but cannot be read", null);
        } catch (RequestFailure e) {
            if (e.kind() != Kind.UNAVAILABLE && e.kind() != Kind.LOCKED) {
                throw e;
            }
            inconclusive = e;
        }
        try {
            return Arrays.equals(content, requests.once(() -> bucket.read(name, null)));
        } catch (RequestFailure e) {
            throw e.kind() == Kind.NOT_FOUND ? inconclusive : e;
        }
    }

    @Override
    public byte[] get(String key) {
        ObjectKeys.check(key);
        return call("read", key, () -> bucket.read(uri.prefix() + key, null));
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        ObjectKeys.checkRange(key, offset, length);
        byte[] bytes = call("read", key, () -> bucket.read(uri.prefix() + key, new Bucket.Range(offset, length)));
        if (bytes.length < length) {
            throw StoreException.cannot(
                    action("read", key), Kind.OUT_OF_RANGE, "it is shorter than " + (offset + length) + " bytes", null);
        }
        return bytes.length == length ? bytes : Arrays.copyOf(bytes, length);
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        ObjectKeys.checkList(prefix, limit);
        Page page = page(prefix, token, () -> bucket.list(uri.prefix() + prefix, token, limit));
        // Web consoles create an empty object named "folder/" for each folder.
        return new Page(
                page.entries().stream()
                        .filter(entry -> !entry.key().endsWith("/"))
                        .toList(),
                page.nextToken());
    }

    @Override
    public Page listFolders(String prefix, @Nullable String token) {
        ObjectKeys.checkList(prefix, PAGE_MAX);
        return page(prefix, token, () -> bucket.listLevel(uri.prefix() + prefix, token, PAGE_MAX))
                .folders(prefix);
    }

    private Page page(String prefix, @Nullable String token, Callable<Page> request) {
        Page page = call("list", prefix, request);
        String next = "".equals(page.nextToken()) ? null : page.nextToken();
        if (next != null && next.equals(token)) {
            throw StoreException.cannot(action("list", prefix), Kind.MISCONFIGURED, "the server repeats a page", null);
        }
        List<Entry> entries = page.entries().stream()
                .map(entry -> new Entry(
                        entry.key().substring(uri.prefix().length()),
                        entry.sizeBytes(),
                        entry.modifiedMs(),
                        entry.isArchived()))
                .toList();
        return new Page(entries, next);
    }

    @Override
    public void delete(String key) {
        ObjectKeys.check(key);
        try {
            change("delete", key, () -> {
                bucket.delete(uri.prefix() + key);
                return true;
            });
        } catch (StoreException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    @Override
    public void replace(String key, byte[] content) {
        ObjectKeys.checkCreate(key, content);
        change("replace", key, () -> {
            bucket.replace(uri.prefix() + key, content, md5(content));
            return true;
        });
    }

    @Override
    public ObjectStore asOf(long timeMs) {
        return new CloudStore(uri, new PastBucket(bucket, timeMs), requests);
    }

    @Override
    public void onRetry(Consumer<String> listener) {
        requests.onRetry(listener);
    }

    @Override
    public boolean refusesConditionalWrites() {
        return bucket.refusesConditionalWrites();
    }

    @Override
    public boolean keepsDeletedVersions() {
        return bucket.keepsDeletedVersions();
    }

    @Override
    public boolean keepsDeletedData() {
        return bucket.keepsDeletedVersions() || bucket.softDeletes();
    }

    @Override
    public boolean mayHaveDeletedData(String prefix) {
        if (keepsDeletedData()) {
            return true;
        }
        String token = null;
        try {
            do {
                String from = token;
                Bucket.Hidden page = call("list", prefix, () -> bucket.listHidden(uri.prefix() + prefix, from));
                if (page.hasAny()) {
                    return true;
                }
                token = "".equals(page.nextToken()) ? null : page.nextToken();
            } while (token != null);
            return false;
        } catch (StoreException e) {
            if (e.kind() == Kind.UNAVAILABLE) {
                throw e;
            }
            // A store that refuses this listing has shown nothing, and no retry changes that.
            return true;
        }
    }

    @Override
    public void close() {
        requests.close();
        bucket.close();
    }

    private <T> T call(String verb, String key, Callable<T> request) {
        return requests.retry(action(verb, key), () -> requests.once(request));
    }

    private <T> T change(String verb, String key, Callable<T> request) {
        return requests.write(action(verb, key), () -> requests.once(request));
    }

    private String action(String verb, String key) {
        return verb + " " + location() + "/" + key;
    }

    /** The one upload checksum that every store verifies. It detects transmission errors and has no security role. */
    private static byte[] md5(byte[] content) {
        try {
            return MessageDigest.getInstance("MD5").digest(content);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Cloud stores need a security provider that offers MD5", e);
        }
    }
}
