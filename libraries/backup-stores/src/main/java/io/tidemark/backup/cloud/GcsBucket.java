// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import com.google.api.client.googleapis.json.GoogleJsonResponseException;
import com.google.api.client.http.ByteArrayContent;
import com.google.api.client.http.HttpResponse;
import com.google.api.client.http.HttpResponseException;
import com.google.api.services.storage.Storage;
import com.google.api.services.storage.model.StorageObject;
import io.tidemark.backup.store.ObjectStore.Entry;
import io.tidemark.backup.store.ObjectStore.Page;
import io.tidemark.backup.store.StoreException.Kind;
import io.tidemark.backup.store.StoreUri;
import io.tidemark.client.metadata.MonotonicClock;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A bucket of Google Cloud Storage, through its JSON API. */
final class GcsBucket implements Bucket {
    /** A deletion's response does not say what the bucket keeps, and its settings can change. Finding out takes two listings. */
    private static final long CHECK_INTERVAL_MS = 1_000;

    private final Storage.Objects objects;
    private final String bucket;

    private volatile boolean versioned;
    private volatile boolean softDeletes;
    private volatile long checkDueMs = Long.MIN_VALUE;

    GcsBucket(StoreUri uri) {
        this.objects = GcsConnection.open(uri).objects();
        this.bucket = uri.bucket();
    }

    @Override
    public boolean create(String name, byte[] content, byte[] md5) throws IOException {
        return insert(name, content, md5, 0L);
    }

    @Override
    public void replace(String name, byte[] content, byte[] md5) throws IOException {
        insert(name, content, md5, null);
    }

    private boolean insert(String name, byte[] content, byte[] md5, @Nullable Long generation) throws IOException {
        var metadata =
                new StorageObject().setName(name).setMd5Hash(Base64.getEncoder().encodeToString(md5));
        var insert = objects.insert(bucket, metadata, new ByteArrayContent("application/octet-stream", content))
                .setIfGenerationMatch(generation);
        insert.setDisableGZipContent(true);
        insert.getMediaHttpUploader().setDirectUploadEnabled(true);
        try {
            insert.execute();
            return true;
        } catch (HttpResponseException e) {
            if (e.getStatusCode() == 412) {
                return false;
            }
            throw failure(e, false);
        }
    }

    @Override
    public Versions listVersions(String prefix, @Nullable String token) throws IOException {
        try {
            var page = objects.list(bucket)
                    .setPrefix(prefix)
                    .setPageToken(token)
                    .setVersions(true)
                    .setMaxResults(1000L)
                    .setFields("kind,nextPageToken,items(name,size,generation,timeCreated,timeDeleted)")
                    .execute();
            if (page == null || page.getKind() == null) {
                throw new IOException("the response is not a listing");
            }
            List<StorageObject> items = page.getItems() == null ? List.of() : page.getItems();
            return new Versions(items.stream().map(GcsBucket::version).toList(), page.getNextPageToken());
        } catch (HttpResponseException e) {
            throw failure(e, false);
        }
    }

    @Override
    public byte[] read(Version version, @Nullable Range range) throws IOException {
        return read(objects.get(bucket, version.name()).setGeneration(Long.valueOf(version.id())), range);
    }

    @Override
    public byte[] read(String name, @Nullable Range range) throws IOException {
        return read(objects.get(bucket, name), range);
    }

    private static byte[] read(Storage.Objects.Get get, @Nullable Range range) throws IOException {
        get.getRequestHeaders().setAcceptEncoding("identity").setRange(range == null ? null : range.header());
        try {
            HttpResponse response = get.executeMedia();
            try (InputStream body = response.getContent()) {
                ResponseBody.checkRange(range, response.getHeaders().getContentRange());
                return body == null
                        ? new byte[0]
                        : ResponseBody.read(body, response.getHeaders().getContentLength());
            }
        } catch (HttpResponseException e) {
            throw failure(e, true);
        }
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) throws IOException {
        return list(prefix, null, token, limit);
    }

    @Override
    public Page listLevel(String prefix, @Nullable String token, int limit) throws IOException {
        return list(prefix, "/", token, limit);
    }

    private Page list(String prefix, @Nullable String delimiter, @Nullable String token, int limit) throws IOException {
        try {
            var page = objects.list(bucket)
                    .setPrefix(prefix)
                    .setDelimiter(delimiter)
                    .setPageToken(token)
                    .setMaxResults((long) limit)
                    .setFields("kind,nextPageToken,prefixes,items(name,size,timeCreated)")
                    .execute();
            // The library parses a missing body as an empty listing.
            if (page == null || page.getKind() == null) {
                throw new IOException("the response is not a listing");
            }
            List<StorageObject> items = page.getItems() == null ? List.of() : page.getItems();
            List<String> folders = page.getPrefixes() == null ? List.of() : page.getPrefixes();
            return new Page(
                    Stream.concat(
                                    items.stream().map(GcsBucket::entry),
                                    folders.stream().map(folder -> new Entry(folder, 0, 0)))
                            .toList(),
                    page.getNextPageToken());
        } catch (HttpResponseException e) {
            throw failure(e, false);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            objects.delete(bucket, name).execute();
            if (!versioned && MonotonicClock.nowMs() >= checkDueMs) {
                if (!softDeletes && name.equals(firstSoftDeleted(name))) {
                    softDeletes = true;
                }
                if (name.equals(first(objects.list(bucket).setVersions(true), name))) {
                    versioned = true;
                }
                checkDueMs = MonotonicClock.nowMs() + CHECK_INTERVAL_MS;
            }
        } catch (HttpResponseException e) {
            throw failure(e, true);
        }
    }

    @Override
    public Hidden listHidden(String prefix, @Nullable String token) throws IOException {
        Versions page = listVersions(prefix, token);
        try {
            return new Hidden(
                    page.versions().stream().anyMatch(version -> version.untilMs() != Long.MAX_VALUE)
                            || (token == null && firstSoftDeleted(prefix) != null),
                    page.nextToken());
        } catch (HttpResponseException e) {
            throw failure(e, false);
        }
    }

    private @Nullable String firstSoftDeleted(String prefix) throws IOException {
        try {
            return first(objects.list(bucket).setSoftDeleted(true), prefix);
        } catch (HttpResponseException e) {
            // A bucket without a soft delete policy refuses that listing.
            if (e.getStatusCode() == 400) {
                return null;
            }
            throw e;
        }
    }

    private static @Nullable String first(Storage.Objects.List listing, String prefix) throws IOException {
        List<StorageObject> items =
                listing.setPrefix(prefix).setMaxResults(1L).execute().getItems();
        return items == null || items.isEmpty() ? null : items.get(0).getName();
    }

    @Override
    public boolean softDeletes() {
        return softDeletes;
    }

    @Override
    public boolean keepsDeletedVersions() {
        return versioned;
    }

    private static Version version(StorageObject object) {
        return new Version(
                object.getName(),
                object.getGeneration().toString(),
                object.getSize().longValue(),
                object.getTimeCreated().getValue(),
                object.getTimeDeleted() == null
                        ? Long.MAX_VALUE
                        : object.getTimeDeleted().getValue(),
                false);
    }

    private static Entry entry(StorageObject object) {
        return new Entry(
                object.getName(),
                object.getSize().longValue(),
                object.getTimeCreated().getValue());
    }

    /** Downloads report errors as plain text, and only the text tells a missing object from a missing bucket or a proxy's 404. */
    private static RequestFailure failure(HttpResponseException e, boolean needsObject) {
        String body = Objects.requireNonNullElse(e.getContent(), "");
        int status = e.getStatusCode();
        Kind kind = RequestFailure.kindOf(status);
        if (status == 404 && needsObject && body.matches("(?s).*(No such object|notFound).*")) {
            kind = Kind.NOT_FOUND;
        } else if (status == 403
                && body.matches("(?s).*(retentionPolicyNotMet|objectUnderActiveHold|under active).*")) {
            kind = Kind.LOCKED;
        } else if ((status == 400 && body.contains("MD5"))
                || body.matches("(?s).*(internalError|[rR]ateLimitExceeded).*")) {
            kind = Kind.UNAVAILABLE;
        }
        String detail = e instanceof GoogleJsonResponseException json && json.getDetails() != null
                ? json.getDetails().getMessage()
                : body;
        return status == 404 && body.contains("bucket does not exist")
                ? RequestFailure.missingBucket(status, detail, e)
                : RequestFailure.response(kind, status, detail, e);
    }
}
