// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListOffsetsResponse;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.OffsetSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Looks up where consumers stop in the partitions that this broker copies. */
final class ReadableEnds {
    /** Shorter than another broker waits for the description. */
    private static final long TIMEOUT_MS = 500;

    private ReadableEnds() {}

    /** Adds the readable end to each partition that may withhold records, unless its look-up fails. Does not block. */
    static CompletableFuture<MirrorDescription> addTo(MirrorDescription local, DataPath path) {
        MirrorDescription.Builder described = local.toBuilder();
        List<MirrorPartitionStatus.Builder> copies = described.getPartitionsBuilderList().stream()
                .filter(MirrorPartitionStatus.Builder::getBeyondCut)
                .toList();
        if (copies.isEmpty()) {
            return CompletableFuture.completedFuture(local);
        }
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        copies.forEach(copy -> request.addPartitionsBuilder()
                .setTopicId(copy.getTopicId())
                .setPartition(copy.getPartition())
                .setSpec(OffsetSpec.OFFSET_SPEC_LATEST));
        CompletableFuture<MirrorDescription> result = new CompletableFuture<>();
        new OffsetRequests(path).list(RequestContext.LOCAL, request.build(), new Responder<>() {
            @Override
            public void respond(ListOffsetsResponse response) {
                for (int i = 0; i < copies.size(); i++) {
                    MirrorPartitionStatus.Builder copy = copies.get(i);
                    copy.setReadableEndOffset(Math.min(
                            copy.getEndOffset(), response.getPartitions(i).getOffset()));
                }
                result.complete(described.build());
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                result.complete(local);
            }
        });
        return result.completeOnTimeout(local, TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
