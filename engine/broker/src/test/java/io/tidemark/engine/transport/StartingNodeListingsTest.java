// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.request.admin.AdminRequests;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node that is still replaying its metadata lists nothing, rather than too little. */
class StartingNodeListingsTest {
    private static final List<MethodDescriptor<?, ?>> LISTINGS = List.of(
            GroupServiceGrpc.getListGroupsMethod(),
            TransactionServiceGrpc.getListTransactionsMethod(),
            AdminServiceGrpc.getDescribeConfigsMethod(),
            SecurityServiceGrpc.getDescribeAclsMethod());

    private final AclAuthorizer authorizer = new AclAuthorizer(
            AuthorizationMode.AUTHORIZATION_MODE_OFF, Set.of(), AuditLog.NONE, ShareRefusals.NONE, Set.of());
    private final AdminRequests requests = new AdminRequests(ControlPermissionsTest.backend(authorizer));

    @Test
    void topicsAreListedOnlyOnceTheImageIsCurrent() {
        ListTopicsRequest list = ListTopicsRequest.getDefaultInstance();
        assertThat(requests.topics().listTopics(RequestContext.LOCAL, list).getError())
                .isEqualTo(ERROR_CODE_QUORUM_UNAVAILABLE);
        assertThat(describeAll()).extracting(TopicDescription::getError).containsExactly(ERROR_CODE_QUORUM_UNAVAILABLE);

        authorizer.readyAt(-1);

        assertThat(requests.topics().listTopics(RequestContext.LOCAL, list).getTopicsList())
                .hasSize(1);
        assertThat(describeAll()).extracting(TopicDescription::getError).containsExactly(ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void groupsTransactionsConfigsAndAclsWaitToo() {
        AccessCalls calls = new AccessCalls(authorizer);
        LISTINGS.forEach(method -> assertThat(calls.refusal(RequestContext.LOCAL, method))
                .as(method.getFullMethodName())
                .hasMessageContaining("UNAVAILABLE"));

        authorizer.readyAt(-1);

        LISTINGS.forEach(method ->
                assertThat(calls.refusal(RequestContext.LOCAL, method)).isNull());
    }

    @Test
    void aCallThatLooksUpATopicWaitsRatherThanCallItUnknown() {
        AccessCalls calls = new AccessCalls(authorizer);
        List<MethodDescriptor<?, ?>> lookups = List.of(
                AdminServiceGrpc.getAlterConfigsMethod(),
                AdminServiceGrpc.getCreatePartitionsMethod(),
                AdminServiceGrpc.getDeleteTopicMethod(),
                AdminServiceGrpc.getUndeleteTopicMethod(),
                AdminServiceGrpc.getChangeRetractionsMethod(),
                AdminServiceGrpc.getPlanReassignmentsMethod(),
                AdminServiceGrpc.getAlterReassignmentsMethod(),
                AdminServiceGrpc.getElectLeadersMethod());
        lookups.forEach(method -> assertThat(calls.refusal(RequestContext.LOCAL, method))
                .as(method.getFullMethodName())
                .hasMessageContaining("UNAVAILABLE"));

        authorizer.readyAt(-1);

        lookups.forEach(method ->
                assertThat(calls.refusal(RequestContext.LOCAL, method)).isNull());
    }

    private List<TopicDescription> describeAll() {
        return requests.topics()
                .describeTopics(RequestContext.LOCAL, DescribeTopicsRequest.getDefaultInstance())
                .getTopicsList();
    }
}
