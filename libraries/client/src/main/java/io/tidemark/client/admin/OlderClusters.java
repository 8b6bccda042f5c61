// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.ListRetractionsResponse;

/**
 * Refuses a cluster below feature level 12, whose brokers would ignore parts of a request and report success. The list of retractions
 * shows that level without a permission or a controller.
 */
final class OlderClusters {
    /** Names no topic, so the response has only the broker's index. */
    static final ListRetractionsRequest PROBE =
            ListRetractionsRequest.newBuilder().addTopicIds(ByteString.EMPTY).build();

    private OlderClusters() {}

    /** Throws {@link TidemarkException} unless the cluster has level 12. */
    static void refuse(AnyNodeCalls calls, int timeoutMs, String what) {
        ListRetractionsResponse response;
        try {
            response = calls.ask(
                            new Question<>(
                                    what,
                                    AdminServiceGrpc.getListRetractionsMethod(),
                                    PROBE,
                                    ListRetractionsResponse::getError),
                            timeoutMs)
                    .value();
        } catch (TidemarkException e) {
            // Only a node that predates the RPC finds the probe invalid.
            throw e.code() == ErrorCode.ERROR_CODE_INVALID_REQUEST ? refusal(what) : e;
        }
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        if (!response.getSupported()) {
            throw refusal(what);
        }
    }

    private static TidemarkException refusal(String what) {
        return new TidemarkException(
                ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                what + ": the cluster is below feature level 12, which this release needs; upgrade the cluster, or use"
                        + " the tools of its own release",
                Outcome.NOT_WRITTEN);
    }
}
