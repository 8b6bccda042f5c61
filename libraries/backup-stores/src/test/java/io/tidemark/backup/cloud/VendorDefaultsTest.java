// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripted servers respond as the vendors' references describe for soft delete, archives, roles and overload. */
class VendorDefaultsTest {
    private static final String XML = "200 OK\r\nContent-Type: application/xml";
    private static final String JSON = "200 OK\r\nContent-Type: application/json";

    private static FaultyProxy serve(FaultyProxy.Fault response) throws IOException {
        return new FaultyProxy(0, Collections.nCopies(20, response).toArray(FaultyProxy.Fault[]::new));
    }

    @ParameterizedTest
    @CsvSource({"azure,true", "azure,false", "gs,true", "gs,false"})
    void softDeleteKeepsDataButNoVersions(String scheme, boolean isOn) throws IOException {
        FaultyProxy.Fault bucket = (request, next) -> {
            String deleted =
                    scheme.equals("gs") ? "204 No Content" : "202 Accepted\r\nx-ms-delete-type-permanent: " + !isOn;
            FaultyProxy.Fault softDeleted = isOn
                    ? FaultyProxy.reply(JSON, "{\"items\":[{\"name\":\"a\"}]}")
                    : FaultyProxy.reply("400 Bad Request", "Soft delete policy is required");
            return (request.startsWith("DELETE")
                            ? FaultyProxy.reply(deleted, "")
                            : request.contains("softDeleted=true") ? softDeleted : FaultyProxy.reply(JSON, "{}"))
                    .respond(request, next);
        };
        try (FaultyProxy server = serve(bucket);
                ObjectStore store = new Loopback(scheme, server.port()).open(Loopback.BUCKET, "")) {
            store.delete("a");

            assertThat(store.keepsDeletedData()).isEqualTo(isOn);
            assertThat(store.keepsDeletedVersions()).isFalse();
        }
    }

    @Test
    void versioningThatGoogleGetsAfterTheFirstDeletionIsNoticed() throws IOException {
        AtomicBoolean isOn = new AtomicBoolean();
        FaultyProxy.Fault bucket = (request, next) -> (request.startsWith("DELETE")
                        ? FaultyProxy.reply("204 No Content", "")
                        : FaultyProxy.reply(
                                JSON,
                                isOn.get() && request.contains("versions=true")
                                        ? "{\"items\":[{\"name\":\"a\"}]}"
                                        : "{}"))
                .respond(request, next);
        try (FaultyProxy server = serve(bucket);
                ObjectStore store = new Loopback("gs", server.port()).open(Loopback.BUCKET, "")) {
            store.delete("a");
            assertThat(store.keepsDeletedVersions()).isFalse();

            isOn.set(true);

            await().pollInterval(Duration.ofSeconds(1)).until(() -> {
                store.delete("a");
                return store.keepsDeletedVersions();
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "s3,STANDARD,false",
        "s3,GLACIER_IR,false",
        "s3,GLACIER,true",
        "s3,DEEP_ARCHIVE,true",
        "azure,Cold,false",
        "azure,Archive,true"
    })
    void aListingShowsWhatMustBeRetrievedFirst(String scheme, String storageClass, boolean isArchived)
            throws IOException {
        String listing = scheme.equals("s3")
                ? "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>a</Key><Size>1</Size>"
                        + "<LastModified>2026-01-31T10:00:00Z</LastModified><StorageClass>" + storageClass
                        + "</StorageClass></Contents></ListBucketResult>"
                : "<EnumerationResults><Blobs><Blob><Name>a</Name><Properties><Content-Length>1</Content-Length>"
                        + "<Last-Modified>Sat, 31 Jan 2026 10:00:00 GMT</Last-Modified><AccessTier>" + storageClass
                        + "</AccessTier></Properties></Blob></Blobs><NextMarker/></EnumerationResults>";
        try (FaultyProxy server = serve(FaultyProxy.reply(XML, listing));
                ObjectStore store = new Loopback(scheme, server.port()).open(Loopback.BUCKET, "")) {
            assertThat(store.list("", null, 10).entries())
                    .extracting(ObjectStore.Entry::isArchived)
                    .containsExactly(isArchived);
        }
    }

    @ParameterizedTest
    @CsvSource({"403,AccessDenied,DENIED", "503,ServiceUnavailable,UNAVAILABLE"})
    void aFailureOfTheTokenServiceIsNamed(int status, String code, Kind kind, @TempDir Path directory)
            throws IOException {
        try (FaultyProxy server = serve(FaultyProxy.reply(
                status + " Error\r\nContent-Type: text/xml",
                "<ErrorResponse><Error><Code>" + code
                        + "</Code><Message>from STS</Message></Error></ErrorResponse>"))) {
            String endpoint = "http://127.0.0.1:" + server.port();
            Map<String, String> role = Map.of(
                    "aws.webIdentityTokenFile",
                            Files.writeString(directory.resolve("token"), "token")
                                    .toString(),
                    "aws.roleArn", "arn:aws:iam::1:role/backup",
                    "aws.region", "us-east-1",
                    "aws.endpointUrlSts", endpoint,
                    "aws.disableEc2Metadata", "true",
                    "aws.maxAttempts", "1");
            role.forEach(System::setProperty);
            try (ObjectStore store = ObjectStores.open("s3://backups?attempts=1&endpoint=" + endpoint, Map.of())) {
                assertThatThrownBy(() -> store.get("a"))
                        .hasMessageContaining("AWS role: from STS")
                        .isInstanceOfSatisfying(
                                StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind));
            } finally {
                role.keySet().forEach(System::clearProperty);
            }
        }
    }

    @Test
    void writesBackOffTogetherUntilOneSucceeds() {
        try (Requests requests = new Requests(Duration.ofMinutes(1), 1)) {
            for (int key = 0; key < 16; key++) {
                assertThat(requests.isBackingOff()).isFalse();
                assertThatThrownBy(() -> requests.write("write", () -> {
                            throw new RequestFailure(Kind.UNAVAILABLE, "slow down", null);
                        }))
                        .isInstanceOf(StoreException.class);
            }
            requests.retry("read", () -> true);
            assertThat(requests.isBackingOff()).isTrue();

            requests.write("write", () -> true);

            assertThat(requests.isBackingOff()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|false",
                "<VersionId>2026-01-31T10:00:00.2000000Z</VersionId><IsCurrentVersion>true</IsCurrentVersion>|false",
                "<VersionId>2026-01-31T10:00:00.2000000Z</VersionId>|true",
                "<Snapshot>2026-01-31T10:00:00.2000000Z</Snapshot>|true",
                "<Deleted>true</Deleted>|true"
            })
    void azureListsWhatItHasKeptFromEarlierSettings(String elements, boolean isKept) throws IOException {
        FaultyProxy.Fault bucket = (request, next) -> {
            boolean isLast = request.contains("marker=next");
            boolean listsAll = Stream.of("versions", "deleted", "snapshots").allMatch(request::contains);
            String blob = "<Blob><Name>a</Name>" + elements
                    + "<Properties><Content-Length>1</Content-Length></Properties></Blob>";
            return FaultyProxy.reply(
                            XML,
                            "<EnumerationResults><Blobs>" + (isLast && listsAll ? blob : "") + "</Blobs><NextMarker>"
                                    + (isLast ? "" : "next") + "</NextMarker></EnumerationResults>")
                    .respond(request, next);
        };
        assertThat(mayHaveDeletedData("azure", bucket)).isEqualTo(isKept);
    }

    @ParameterizedTest
    @CsvSource({"nothing,false", "versions,true", "softDeleted,true"})
    void googleListsWhatItHasKeptFromEarlierSettings(String kind, boolean isKept) throws IOException {
        FaultyProxy.Fault bucket = (request, next) -> {
            String object = "{'name':'a','generation':'1','size':'1','timeCreated':'2026-01-31T10:00:00Z'";
            String items = request.contains(kind + "=true")
                    ? object + ",'timeDeleted':'2026-01-31T11:00:00Z'}"
                    : request.contains("softDeleted=true") ? "" : object + "}";
            return FaultyProxy.reply(JSON, ("{'kind':'storage#objects','items':[" + items + "]}").replace('\'', '"'))
                    .respond(request, next);
        };
        assertThat(mayHaveDeletedData("gs", bucket)).isEqualTo(isKept);
    }

    @ParameterizedTest
    @CsvSource({"true,false", "false,true"})
    void s3ListsWhatItHasKeptFromEarlierSettings(boolean isLatest, boolean isKept) throws IOException {
        String listing = "<ListVersionsResult><IsTruncated>false</IsTruncated><Version><Key>a</Key><IsLatest>"
                + isLatest + "</IsLatest></Version></ListVersionsResult>";
        assertThat(mayHaveDeletedData("s3", FaultyProxy.reply(XML, listing))).isEqualTo(isKept);
    }

    @Test
    void aRefusedListingShowsNoAbsence() throws IOException {
        assertThat(mayHaveDeletedData("gs", FaultyProxy.reply("403 Forbidden", "")))
                .isTrue();
    }

    private static boolean mayHaveDeletedData(String scheme, FaultyProxy.Fault bucket) throws IOException {
        try (FaultyProxy server = serve(bucket);
                ObjectStore store = new Loopback(scheme, server.port()).open(Loopback.BUCKET, "")) {
            return store.mayHaveDeletedData("");
        }
    }
}
