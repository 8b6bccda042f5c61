// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.security;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.chaos.process.ClusterCredentials;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.workload.NodeChannels;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.ErrorCode;
import java.util.concurrent.TimeUnit;

/** An authenticated user without ACLs, who keeps asking one node for a topic, also while it restarts. Used by one thread. */
final class Outsider implements AutoCloseable {
    private final ManagedChannel channel;
    private final DescribeTopicsRequest request;
    private int denials;
    private int admissions;

    Outsider(ClusterCredentials credentials, NodePlan node, String topic) {
        this.channel = NodeChannels.open(node.address(), credentials.asOutsider(ClientConfig.of(node.address())));
        this.request = DescribeTopicsRequest.newBuilder().addNames(topic).build();
    }

    void step() {
        try {
            ErrorCode error = AdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.SECONDS)
                    .describeTopics(request)
                    .getTopics(0)
                    .getError();
            denials += error == ErrorCode.ERROR_CODE_NOT_AUTHORIZED ? 1 : 0;
            admissions += error == ErrorCode.ERROR_CODE_UNSPECIFIED ? 1 : 0;
        } catch (StatusRuntimeException e) {
            denials += e.getStatus().getCode() == Status.Code.PERMISSION_DENIED ? 1 : 0;
            // The first moments after a restart matter most.
            channel.resetConnectBackoff();
        }
    }

    int denials() {
        return denials;
    }

    int admissions() {
        return admissions;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
