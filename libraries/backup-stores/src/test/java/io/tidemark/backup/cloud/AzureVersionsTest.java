// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.store.ObjectStore;
import java.io.IOException;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Azurite has no blob versions, so a scripted server responds as the REST reference for List Blobs describes. */
class AzureVersionsTest {
    private static final String FIRST = "2026-01-31T10:00:00.2000000Z";
    private static final String SECOND = "2026-01-31T10:00:00.8000000Z";
    private static final String LATE = "2026-01-31T12:00:00.1000000Z";
    private static final Pattern VERSION = Pattern.compile("versionid=([^& ]+)");

    @Test
    void readsOverwrittenAndDeletedBlobsAsTheyWere() throws IOException {
        try (FaultyProxy server = new FaultyProxy(
                        0,
                        Collections.<FaultyProxy.Fault>nCopies(20, AzureVersionsTest::respond)
                                .toArray(FaultyProxy.Fault[]::new));
                ObjectStore past = new Loopback("azure", server.port())
                        .open(Loopback.BUCKET, "")
                        .asOf(Instant.parse("2026-01-31T10:00:00.500Z").toEpochMilli())) {

            assertThat(past.list("", null, 10).entries())
                    .extracting(ObjectStore.Entry::key)
                    .containsExactly("deleted", "overwritten", "unversioned", "versioned-later");
            assertThat(past.get("deleted")).asString(UTF_8).isEqualTo(FIRST);
            assertThat(past.get("overwritten")).asString(UTF_8).isEqualTo(FIRST);
            assertThat(past.get("unversioned")).asString(UTF_8).isEqualTo("current");
            assertThat(past.get("versioned-later")).asString(UTF_8).isEqualTo(LATE);
            assertThat(past.find("late")).isEmpty();
        }
    }

    @Test
    void foldersAreListedWithADelimiterAcrossPages() throws IOException {
        FaultyProxy.Fault folders = (request, next) -> {
            String line = URLDecoder.decode(request.lines().findFirst().orElseThrow(), UTF_8);
            boolean isLast = line.contains("marker=next");
            String folder = "<BlobPrefix><Name>" + (isLast ? "b/" : "a/") + "</Name></BlobPrefix>";
            return FaultyProxy.reply(
                            "200 OK\r\nContent-Type: application/xml",
                            "<EnumerationResults><Blobs>" + (line.contains("delimiter=/") ? folder : "")
                                    + blob("file", "", "09") + "</Blobs><NextMarker>" + (isLast ? "" : "next")
                                    + "</NextMarker></EnumerationResults>")
                    .respond(request, next);
        };
        try (FaultyProxy server = new FaultyProxy(0, folders, folders, folders, folders);
                ObjectStore store = new Loopback("azure", server.port()).open(Loopback.BUCKET, "")) {
            ObjectStore.Page first = store.listFolders("", null);

            assertThat(first.entries()).extracting(ObjectStore.Entry::key).containsExactly("a/");
            assertThat(store.listFolders("", first.nextToken()))
                    .isEqualTo(new ObjectStore.Page(List.of(new ObjectStore.Entry("b/", 0, 0)), null));
        }
    }

    private static String respond(String request, FaultyProxy.Server unused) throws IOException, InterruptedException {
        String line = URLDecoder.decode(request.lines().findFirst().orElseThrow(), UTF_8);
        Matcher version = VERSION.matcher(line);
        if (!line.contains("comp=list")) {
            return FaultyProxy.reply("200 OK", version.find() ? version.group(1) : "current")
                    .respond(request, unused);
        }
        String blobs = line.contains("marker=next")
                ? blob("overwritten", SECOND, "10")
                        + blob("overwritten", LATE, "12")
                        + blob("unversioned", "", "09")
                        + blob("versioned-later", LATE, "09")
                : blob("deleted", FIRST, "10") + blob("late", LATE, "12") + blob("overwritten", FIRST, "10");
        return FaultyProxy.reply(
                        "200 OK\r\nContent-Type: application/xml",
                        "<EnumerationResults><Blobs>" + (line.contains("versions") ? blobs : "")
                                + "</Blobs><NextMarker>" + (line.contains("marker=next") ? "" : "next")
                                + "</NextMarker></EnumerationResults>")
                .respond(request, unused);
    }

    private static String blob(String name, String versionId, String modifiedHour) {
        return "<Blob><Name>" + name + "</Name>"
                + (versionId.isEmpty() ? "" : "<VersionId>" + versionId + "</VersionId>")
                + "<Properties><Last-Modified>Sat, 31 Jan 2026 " + modifiedHour
                + ":00:00 GMT</Last-Modified><Content-Length>28</Content-Length></Properties></Blob>";
    }
}
