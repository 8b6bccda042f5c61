// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore.Entry;
import io.tidemark.backup.store.ObjectStore.Page;
import io.tidemark.backup.store.StoreException.Kind;
import io.tidemark.backup.store.StoreUri;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.retries.api.AcquireInitialTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenRequest;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.retries.api.RetryToken;
import software.amazon.awssdk.retries.api.TokenAcquisitionFailedException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/** A bucket of Amazon S3 or a compatible store. */
final class S3Bucket implements Bucket {
    /** Only classifies errors. {@link Requests} does the retrying. */
    private static final RetryStrategy SDK_RETRIES = AwsRetryStrategy.standardRetryStrategy().toBuilder()
            .circuitBreakerEnabled(false)
            .build();

    private static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

    private final S3Client client;
    private final String bucket;
    private volatile boolean unconditional;
    private volatile boolean versioned;

    S3Bucket(StoreUri uri) {
        this.client = S3Connection.open(uri);
        this.bucket = uri.bucket();
    }

    @Override
    public boolean create(String name, byte[] content, byte[] md5) {
        if (!unconditional) {
            try {
                put(name, content, md5, "*");
                return true;
            } catch (AwsServiceException e) {
                if (e.statusCode() == 412) {
                    return false;
                }
                if (e.statusCode() != 501) {
                    throw failure(e);
                }
            }
        }
        try {
            if (exists(name)) {
                return false;
            }
            put(name, content, md5, null);
            unconditional = true;
            return true;
        } catch (AwsServiceException e) {
            throw failure(e);
        }
    }

    private void put(String name, byte[] content, byte[] md5, @Nullable String ifNoneMatch) {
        client.putObject(
                put -> put.bucket(bucket)
                        .key(name)
                        .ifNoneMatch(ifNoneMatch)
                        .contentMD5(Base64.getEncoder().encodeToString(md5)),
                RequestBody.fromContentProvider(
                        () -> new ByteArrayInputStream(content), content.length, "application/octet-stream"));
    }

    private boolean exists(String name) {
        try {
            client.headObject(head -> head.bucket(bucket).key(name));
            return true;
        } catch (AwsServiceException e) {
            if (e.statusCode() == 404) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public boolean refusesConditionalWrites() {
        return unconditional;
    }

    @Override
    public boolean keepsDeletedVersions() {
        return versioned;
    }

    @Override
    public void replace(String name, byte[] content, byte[] md5) {
        try {
            put(name, content, md5, null);
        } catch (AwsServiceException e) {
            throw failure(e);
        }
    }

    @Override
    public Versions listVersions(String prefix, @Nullable String token) {
        try {
            var page = versionsPage(prefix, token);
            List<Version> versions = new ArrayList<>();
            page.versions()
                    .forEach(object -> versions.add(new Version(
                            object.key(),
                            object.versionId(),
                            object.size(),
                            object.lastModified().toEpochMilli(),
                            Long.MAX_VALUE,
                            false)));
            page.deleteMarkers()
                    .forEach(marker -> versions.add(new Version(
                            marker.key(),
                            marker.versionId(),
                            0,
                            marker.lastModified().toEpochMilli(),
                            Long.MAX_VALUE,
                            true)));
            versions.sort(Comparator.comparing(Version::name));
            return new Versions(versions, nextToken(page));
        } catch (AwsServiceException e) {
            throw failure(e);
        }
    }

    @Override
    public Hidden listHidden(String prefix, @Nullable String token) {
        try {
            var page = versionsPage(prefix, token);
            return new Hidden(
                    page.versions().stream().anyMatch(version -> !Boolean.TRUE.equals(version.isLatest())),
                    nextToken(page));
        } catch (AwsServiceException e) {
            // A store that does not implement versions has none.
            if (e.statusCode() == 501) {
                return new Hidden(false, null);
            }
            throw failure(e);
        }
    }

    private ListObjectVersionsResponse versionsPage(String prefix, @Nullable String token) {
        String[] markers = token == null ? new String[2] : token.split(" ", 2);
        var page = client.listObjectVersions(list -> list.bucket(bucket)
                .prefix(prefix)
                .keyMarker(markers[1])
                .versionIdMarker("".equals(markers[0]) ? null : markers[0]));
        if (page.isTruncated() == null || (page.isTruncated() && page.nextKeyMarker() == null)) {
            throw new RequestFailure(Kind.UNAVAILABLE, "the response is not a complete listing of versions", null);
        }
        return page;
    }

    private static @Nullable String nextToken(ListObjectVersionsResponse page) {
        return page.isTruncated()
                ? Objects.toString(page.nextVersionIdMarker(), "") + " " + page.nextKeyMarker()
                : null;
    }

    @Override
    public byte[] read(Version version, @Nullable Range range) throws IOException {
        return read(version.name(), version.id(), range);
    }

    @Override
    public byte[] read(String name, @Nullable Range range) throws IOException {
        return read(name, null, range);
    }

    private byte[] read(String name, @Nullable String versionId, @Nullable Range range) throws IOException {
        try (var body = client.getObject(get ->
                get.bucket(bucket).key(name).versionId(versionId).range(range == null ? null : range.header()))) {
            ResponseBody.checkRange(range, body.response().contentRange());
            return ResponseBody.read(body, body.response().contentLength());
        } catch (AwsServiceException e) {
            throw failure(e);
        }
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        return list(prefix, null, token, limit);
    }

    @Override
    public Page listLevel(String prefix, @Nullable String token, int limit) {
        return list(prefix, "/", token, limit);
    }

    private Page list(String prefix, @Nullable String delimiter, @Nullable String token, int limit) {
        try {
            var page = client.listObjectsV2(list -> list.bucket(bucket)
                    .prefix(prefix)
                    .delimiter(delimiter)
                    .continuationToken(token)
                    .maxKeys(limit));
            // A partial listing that passed for a complete one would hide the latest commits.
            if (page.isTruncated() == null || (page.isTruncated() && page.nextContinuationToken() == null)) {
                throw new RequestFailure(Kind.UNAVAILABLE, "the response is not a complete ListObjectsV2 result", null);
            }
            List<Entry> entries = Stream.concat(
                            page.contents().stream()
                                    .map(object -> new Entry(
                                            object.key(),
                                            object.size(),
                                            object.lastModified().toEpochMilli(),
                                            ARCHIVES.contains(String.valueOf(object.storageClassAsString())))),
                            page.commonPrefixes().stream().map(folder -> new Entry(folder.prefix(), 0, 0)))
                    .toList();
            return new Page(entries, page.isTruncated() ? page.nextContinuationToken() : null);
        } catch (AwsServiceException e) {
            throw failure(e);
        }
    }

    @Override
    public void delete(String name) {
        try {
            if (Boolean.TRUE.equals(
                    client.deleteObject(delete -> delete.bucket(bucket).key(name))
                            .deleteMarker())) {
                versioned = true;
            }
        } catch (AwsServiceException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static RequestFailure failure(AwsServiceException e) {
        String code = Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "");
        String message = Objects.requireNonNullElse(e.awsErrorDetails().errorMessage(), "");
        Kind kind =
                switch (code) {
                    case "NoSuchKey", "NoSuchVersion" -> Kind.NOT_FOUND;
                    // The upload was corrupted in transit.
                    case "BadDigest", "IncompleteBody", "XAmzContentSHA256Mismatch" -> Kind.UNAVAILABLE;
                    // S3 passes on the errors of KMS with a prefix.
                    case "KMS.ThrottlingException" -> Kind.UNAVAILABLE;
                    case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" -> Kind.DENIED;
                    case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded" -> Kind.FULL;
                    case "InvalidObjectState" -> Kind.MISCONFIGURED;
                    default ->
                        message.matches("(?is).*(object lock|WORM protected).*")
                                ? Kind.LOCKED
                                : isRetryable(e) ? Kind.UNAVAILABLE : RequestFailure.kindOf(e.statusCode());
                };
        String hint = e.statusCode() == 301 ? " Set ?region= to the bucket's region." : "";
        String detail = code + (message.isEmpty() ? "" : ": " + message) + hint;
        return code.equals("NoSuchBucket")
                ? RequestFailure.missingBucket(e.statusCode(), detail, e)
                : RequestFailure.response(kind, e.statusCode(), detail, e);
    }

    /** Whether the SDK would retry: throttling, its transient error codes, and clock skew, which it has corrected by now. */
    static boolean isRetryable(AwsServiceException e) {
        RetryToken first = SDK_RETRIES
                .acquireInitialToken(AcquireInitialTokenRequest.create("classify"))
                .token();
        try {
            SDK_RETRIES.refreshRetryToken(
                    RefreshRetryTokenRequest.builder().token(first).failure(e).build());
            return true;
        } catch (TokenAcquisitionFailedException notRetryable) {
            return false;
        }
    }
}
