// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.AlterGroupConfigsResponse;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.DescribeGroupConfigsRequest;
import io.tidemark.v1.DescribeGroupConfigsResponse;
import io.tidemark.v1.ListGroupConfigsRequest;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.util.List;

/** The admin calls on the configs of groups. */
record GroupConfigCalls(AnyNodeCalls calls, int timeoutMs) {
    void alter(AlterGroupConfigsRequest request) {
        String what = "alter the configs of group " + request.getGroupId();
        AlterGroupConfigsResponse response = calls.ask(
                        new Question<>(
                                what,
                                AdminServiceGrpc.getAlterGroupConfigsMethod(),
                                request,
                                AlterGroupConfigsResponse::getError),
                        timeoutMs)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
    }

    List<ConfigEntry> describe(String groupId) {
        String what = "describe the configs of group " + groupId;
        DescribeGroupConfigsRequest request =
                DescribeGroupConfigsRequest.newBuilder().setGroupId(groupId).build();
        DescribeGroupConfigsResponse response = calls.ask(
                        new Question<>(
                                what,
                                AdminServiceGrpc.getDescribeGroupConfigsMethod(),
                                request,
                                DescribeGroupConfigsResponse::getError),
                        timeoutMs)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getEntriesList();
    }

    ListGroupConfigsResponse list() {
        String what = "list the configs of groups";
        Question<ListGroupConfigsRequest, ListGroupConfigsResponse> question = new Question<>(
                what,
                AdminServiceGrpc.getListGroupConfigsMethod(),
                ListGroupConfigsRequest.getDefaultInstance(),
                ListGroupConfigsResponse::getError);
        ListGroupConfigsResponse response = calls.ask(question, timeoutMs).value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response;
    }
}
