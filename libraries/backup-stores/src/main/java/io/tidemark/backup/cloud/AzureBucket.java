// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.rest.PagedResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.identity.CredentialUnavailableException;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.BlockBlobItem;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStore.Entry;
import io.tidemark.backup.store.ObjectStore.Page;
import io.tidemark.backup.store.StoreException.Kind;
import io.tidemark.backup.store.StoreUri;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A container of Azure Blob Storage. */
final class AzureBucket implements Bucket {
    private static final HttpHeaderName PERMANENT = HttpHeaderName.fromString("x-ms-delete-type-permanent");
    private static final long SAME_WRITE_MS = 2_000;

    private final BlobContainerClient container;
    private volatile boolean versioned;
    private volatile boolean softDeletes;
    private volatile boolean hadCredentials;

    AzureBucket(StoreUri uri) {
        this(AzureConnection.open(uri));
    }

    AzureBucket(BlobContainerClient container) {
        this.container = container;
    }

    @Override
    public boolean create(String name, byte[] content, byte[] md5) {
        var upload = new BlockBlobSimpleUploadOptions(BinaryData.fromBytes(content))
                .setContentMd5(md5)
                .setRequestConditions(new BlobRequestConditions().setIfNoneMatch("*"));
        return request(() -> {
            try {
                upload(name, upload);
                return true;
            } catch (BlobStorageException e) {
                if (e.getStatusCode() == 412 || code(e).equals("BlobAlreadyExists")) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public void replace(String name, byte[] content, byte[] md5) {
        var upload = new BlockBlobSimpleUploadOptions(BinaryData.fromBytes(content)).setContentMd5(md5);
        request(() -> upload(name, upload));
    }

    private BlockBlobItem upload(String name, BlockBlobSimpleUploadOptions upload) {
        BlockBlobItem written = container
                .getBlobClient(name)
                .getBlockBlobClient()
                .uploadWithResponse(upload, null, Context.NONE)
                .getValue();
        if (written.getVersionId() != null) {
            versioned = true;
        }
        return written;
    }

    @Override
    public byte[] read(String name, @Nullable Range range) throws IOException {
        return read(container.getBlobClient(name), range);
    }

    @Override
    public byte[] read(Version version, @Nullable Range range) throws IOException {
        return version.id().isEmpty()
                ? read(version.name(), range)
                : read(container.getBlobVersionClient(version.name(), version.id()), range);
    }

    private byte[] read(BlobClient blob, @Nullable Range range) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                ResponseBody.checkSize((long) size() + length);
                super.write(bytes, offset, length);
            }
        };
        BlobRange part = range == null ? null : new BlobRange(range.offset(), (long) range.length());
        var noRetries = new DownloadRetryOptions().setMaxRetryRequests(0);
        var headers =
                request(() -> blob.downloadStreamWithResponse(body, part, noRetries, null, false, null, Context.NONE)
                        .getDeserializedHeaders());
        ResponseBody.checkRange(range, headers.getContentRange());
        if (headers.getContentLength() != null && body.size() < headers.getContentLength()) {
            throw new EOFException("the connection closed after " + body.size() + " bytes");
        }
        return body.toByteArray();
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        PagedResponse<BlobItem> page = page(prefix, token, limit, new BlobListDetails());
        return new Page(files(page).map(AzureBucket::entry).toList(), page.getContinuationToken());
    }

    @Override
    public Page listLevel(String prefix, @Nullable String token, int limit) {
        var options = new ListBlobsOptions().setPrefix(prefix).setMaxResultsPerPage(limit);
        PagedResponse<BlobItem> page = request(() -> {
            var listing = container.listBlobsByHierarchy("/", options, null);
            return (token == null ? listing.iterableByPage() : listing.iterableByPage(token))
                    .iterator()
                    .next();
        });
        return new Page(
                page.getValue().stream()
                        .map(blob ->
                                Boolean.TRUE.equals(blob.isPrefix()) ? new Entry(blob.getName(), 0, 0) : entry(blob))
                        .toList(),
                page.getContinuationToken());
    }

    /** Azure does not record when a blob was deleted, so its last version has no end. */
    @Override
    public Versions listVersions(String prefix, @Nullable String token) {
        PagedResponse<BlobItem> page =
                page(prefix, token, ObjectStore.PAGE_MAX, new BlobListDetails().setRetrieveVersions(true));
        List<Version> versions = files(page)
                .map(blob -> new Version(
                        blob.getName(),
                        Objects.requireNonNullElse(blob.getVersionId(), ""),
                        blob.getProperties().getContentLength(),
                        writtenMs(blob),
                        Long.MAX_VALUE,
                        false))
                .toList();
        return new Versions(versions, page.getContinuationToken());
    }

    @Override
    public Hidden listHidden(String prefix, @Nullable String token) {
        BlobListDetails all = new BlobListDetails()
                .setRetrieveVersions(true)
                .setRetrieveDeletedBlobs(true)
                .setRetrieveSnapshots(true);
        PagedResponse<BlobItem> page = page(prefix, token, ObjectStore.PAGE_MAX, all);
        return new Hidden(
                files(page)
                        .anyMatch(blob -> blob.isDeleted()
                                || blob.getSnapshot() != null
                                || (blob.getVersionId() != null && !Boolean.TRUE.equals(blob.isCurrentVersion()))),
                page.getContinuationToken());
    }

    private PagedResponse<BlobItem> page(String prefix, @Nullable String token, int limit, BlobListDetails details) {
        var options = new ListBlobsOptions()
                .setPrefix(prefix)
                .setMaxResultsPerPage(limit)
                .setDetails(details.setRetrieveMetadata(true));
        return request(() -> container
                .listBlobs(options, token, null)
                .iterableByPage()
                .iterator()
                .next());
    }

    /** Accounts with a hierarchical namespace list directories as blobs. */
    private static Stream<BlobItem> files(PagedResponse<BlobItem> page) {
        return page.getValue().stream()
                .filter(blob ->
                        blob.getMetadata() == null || !blob.getMetadata().containsKey("hdi_isfolder"));
    }

    /**
     * The modification time has whole seconds. A version id is a finer time, but may be later for a blob that was written
     * before versioning was enabled.
     */
    private static long writtenMs(BlobItem blob) {
        long modifiedMs = entry(blob).modifiedMs();
        try {
            long versionMs = Instant.parse(Objects.requireNonNullElse(blob.getVersionId(), ""))
                    .toEpochMilli();
            return Math.abs(versionMs - modifiedMs) < SAME_WRITE_MS ? versionMs : modifiedMs;
        } catch (DateTimeParseException noTime) {
            return modifiedMs;
        }
    }

    @Override
    public void delete(String name) {
        var response = request(() -> container.getBlobClient(name).deleteWithResponse(null, null, null, Context.NONE));
        if ("false".equals(response.getHeaders().getValue(PERMANENT))) {
            softDeletes = true;
        }
    }

    @Override
    public boolean keepsDeletedVersions() {
        return versioned;
    }

    @Override
    public boolean softDeletes() {
        return softDeletes;
    }

    private static Entry entry(BlobItem blob) {
        var properties = blob.getProperties();
        return new Entry(
                blob.getName(),
                properties.getContentLength(),
                properties.getLastModified().toInstant().toEpochMilli(),
                AccessTier.ARCHIVE.equals(properties.getAccessTier()));
    }

    private <T> T request(Supplier<T> request) {
        try {
            T response = request.get();
            hadCredentials = true;
            return response;
        } catch (BlobStorageException e) {
            hadCredentials = true;
            Kind kind =
                    switch (code(e)) {
                        case "BlobNotFound" -> Kind.NOT_FOUND;
                        case "Md5Mismatch" -> Kind.UNAVAILABLE;
                        // Azurite's code for a checksum mismatch.
                        case "InvalidOperation" ->
                            String.valueOf(e.getServiceMessage()).contains("MD5")
                                    ? Kind.UNAVAILABLE
                                    : Kind.MISCONFIGURED;
                        case "BlobImmutableDueToPolicy",
                                "BlobImmutableDueToLegalHold",
                                "LeaseIdMissing",
                                "SnapshotsPresent" -> Kind.LOCKED;
                        case "BlobArchived" -> Kind.MISCONFIGURED;
                        default -> RequestFailure.kindOf(e.getStatusCode());
                    };
            throw code(e).equals("ContainerNotFound")
                    ? RequestFailure.missingBucket(e.getStatusCode(), code(e), e)
                    : RequestFailure.response(kind, e.getStatusCode(), code(e), e);
        } catch (RuntimeException e) {
            // Some of the library's operations wrap this exception.
            if (!(e instanceof CredentialUnavailableException
                    || e.getCause() instanceof CredentialUnavailableException)) {
                throw e;
            }
            throw hadCredentials
                    ? new RequestFailure(Kind.UNAVAILABLE, "failed to refresh the Azure token", e)
                    : new RequestFailure(
                            Kind.DENIED,
                            "no Azure credentials were found in AZURE_STORAGE_KEY, a login or an identity",
                            e);
        }
    }

    private static String code(BlobStorageException e) {
        return Objects.toString(e.getErrorCode(), "");
    }
}
