// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.ErrorCode;
import java.util.List;

/** Lists the brokers, for a caller that then asks each of them. */
public final class RegisteredBrokers {
    private RegisteredBrokers() {}

    /** Asks until a node has its metadata. {@code purpose} names the operation in an error. */
    public static List<BrokerDescription> of(AnyNodeCalls calls, String purpose, long timeoutMs) {
        return calls.ask(
                        new Question<>(
                                purpose,
                                AdminServiceGrpc.getDescribeClusterMethod(),
                                DescribeClusterRequest.getDefaultInstance(),
                                cluster -> cluster.getStarting() || cluster.getBrokersCount() == 0
                                        ? ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE
                                        : ErrorCode.ERROR_CODE_UNSPECIFIED),
                        timeoutMs)
                .value()
                .getBrokersList();
    }
}
