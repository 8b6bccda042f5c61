// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.SpanOffsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** What a cluster does with callers that cannot handle bitmaps. Such a tool sends no format. */
@Tag("ci")
class OlderCopiesTest {
    private static final String NAME = "orders";

    @Test
    void anOlderCopyGetsNeitherABitmapNorTheRecordsOfItsTopic() {
        try (LinkSite site = new LinkSite(1);
                RetractionClient client = new RetractionClient(site.cluster.clientConfig())) {
            site.create(NAME, "bad", "good", "bad");
            ByteString topicId = site.topic(NAME).getTopicId();
            Retraction.Builder row =
                    Retraction.newBuilder().setId("a").setTopicId(topicId).setFormat(RetractedSpans.FORMAT);
            row.addSpansBuilder()
                    .setEndOffset(3)
                    .setArrivedUntilMs(Long.MAX_VALUE)
                    .setOffsets(SpanOffsets.encode(RoaringBitmap.bitmapOf(0, 2)));
            client.change(RetractionChange.RETRACTION_CHANGE_RETRACT, List.of(row.build()));
            ManagedChannel channel = Grpc.newChannelBuilder(
                            site.cluster.bootstrapServers(), InsecureChannelCredentials.create())
                    .build();
            try {
                assertThat(AdminServiceGrpc.newBlockingStub(channel)
                                .listRetractions(ListRetractionsRequest.getDefaultInstance())
                                .getRetractionsList())
                        .isEmpty();
                FetchRequest.Builder copy =
                        FetchRequest.newBuilder().setTransfer(true).setKnowsRetractions(true);
                copy.addPartitionsBuilder().setTopicId(topicId);
                assertThat(fetch(channel, copy).getErrorMessage()).contains("release 0.5.0", "upgrade");
                copy.getPartitionsBuilder(0).setTopic(NAME);
                assertThat(fetch(channel, copy).getError()).isEqualTo(ErrorCode.ERROR_CODE_NOT_AUTHORIZED);

                client.change(RetractionChange.RETRACTION_CHANGE_REINSTATE, List.of(row.build()));
                assertThat(fetch(channel, copy).getBatches()).isNotEmpty();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void aMalformedBitmapIsRefused() {
        try (LinkSite site = new LinkSite(1);
                RetractionClient client = new RetractionClient(site.cluster.clientConfig())) {
            site.create(NAME, "good");
            ByteString bitmap = SpanOffsets.encode(RoaringBitmap.bitmapOf(5, 7));
            ByteString unsorted = bitmap.substring(0, bitmap.size() - 2).concat(ByteString.copyFrom(new byte[2]));
            Retraction.Builder row = Retraction.newBuilder()
                    .setId("a")
                    .setTopicId(site.topic(NAME).getTopicId())
                    .setFormat(RetractedSpans.FORMAT);
            row.addSpansBuilder().setEndOffset(9).setArrivedUntilMs(Long.MAX_VALUE);
            for (ByteString malformed : List.of(bitmap.substring(1), bitmap.substring(0, 9), unsorted)) {
                row.getSpansBuilder(0).setOffsets(malformed);
                assertThatThrownBy(
                                () -> client.change(RetractionChange.RETRACTION_CHANGE_RETRACT, List.of(row.build())))
                        .hasMessageContaining("Roaring bitmap");
            }
            site.awaitRecords(NAME, "good");
        }
    }

    private static FetchedPartition fetch(ManagedChannel channel, FetchRequest.Builder request) {
        return FetchServiceGrpc.newBlockingStub(channel).fetch(request.build()).getPartitions(0);
    }
}
