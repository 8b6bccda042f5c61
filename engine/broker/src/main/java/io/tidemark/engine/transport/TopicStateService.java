// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.admin.TopicStateRequests;
import io.tidemark.v1.AlterTopicsRequest;
import io.tidemark.v1.AlterTopicsResponse;
import io.tidemark.v1.CreateTopicInStateRequest;
import io.tidemark.v1.CreateTopicResponse;
import io.tidemark.v1.TopicStateServiceGrpc;

/** The gRPC adapter of {@link TopicStateRequests}. */
public final class TopicStateService extends TopicStateServiceGrpc.TopicStateServiceImplBase {
    private final TopicStateRequests requests;

    /** Serves the given operations. */
    public TopicStateService(TopicStateRequests requests) {
        this.requests = requests;
    }

    @Override
    public void createTopicInState(CreateTopicInStateRequest request, StreamObserver<CreateTopicResponse> observer) {
        UnaryCalls.later(request, observer, requests::createTopicInState);
    }

    @Override
    public void alterTopics(AlterTopicsRequest request, StreamObserver<AlterTopicsResponse> observer) {
        UnaryCalls.later(request, observer, requests::alterTopics);
    }
}
