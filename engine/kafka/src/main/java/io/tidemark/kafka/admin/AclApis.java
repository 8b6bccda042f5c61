// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.admin.SecurityRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.CreateAclsRequest;
import io.tidemark.v1.CreateAclsResponse;
import io.tidemark.v1.DeleteAclsRequest;
import io.tidemark.v1.DeleteAclsResponse;
import io.tidemark.v1.DescribeAclsRequest;
import io.tidemark.v1.DescribeAclsResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.Errors;

/** DescribeAcls, CreateAcls and DeleteAcls. The engine's enums have Kafka's numbers, except for ANY. */
final class AclApis {
    private static final byte KAFKA_UNKNOWN = 0;
    private static final byte KAFKA_ANY = 1;
    private static final int REPEATED_MATCHES_MAX = 10_000;

    private final AdminCalls calls;

    AclApis(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<DescribeAclsResponseData> describe(KafkaCall call, DescribeAclsRequestData request) {
        requireAuthorizer();
        AclFilter filter = filter(new DeleteAclsFilter()
                .setResourceTypeFilter(request.resourceTypeFilter())
                .setResourceNameFilter(request.resourceNameFilter())
                .setPatternTypeFilter(request.patternTypeFilter())
                .setPrincipalFilter(request.principalFilter())
                .setHostFilter(request.hostFilter())
                .setOperation(request.operation())
                .setPermissionType(request.permissionType()));
        var describe = DescribeAclsRequest.newBuilder().setFilter(filter).build();
        return calls.run(call, () -> calls.requests().security().describeAcls(call.context(), describe))
                .thenApplyAsync(AclApis::described, call.responseExecutor());
    }

    /** An invalid ACL fails alone, and the valid ones are created together. */
    CompletableFuture<CreateAclsResponseData> create(KafkaCall call, CreateAclsRequestData request) {
        requireAuthorizer();
        ControlLimits.check(request.creations().size(), SecurityRequests.CHANGES_MAX, "ACLs");
        List<Acl> acls = request.creations().stream().map(AclApis::acl).toList();
        var valid = CreateAclsRequest.newBuilder()
                .addAllAcls(
                        acls.stream().filter(acl -> Acls.problem(acl) == null).toList())
                .build();
        return calls.run(call, () -> calls.requests().security().createAcls(call.context(), valid))
                .thenCompose(Function.identity())
                .thenApplyAsync(outcome -> created(acls, outcome), call.responseExecutor());
    }

    CompletableFuture<DeleteAclsResponseData> delete(KafkaCall call, DeleteAclsRequestData request) {
        requireAuthorizer();
        ControlLimits.check(request.filters().size(), SecurityRequests.CHANGES_MAX, "filters");
        var delete = DeleteAclsRequest.newBuilder()
                .addAllFilters(request.filters().stream().map(AclApis::filter).toList())
                .build();
        return calls.run(call, () -> calls.requests().security().deleteAcls(call.context(), delete))
                .thenCompose(Function.identity())
                .thenApplyAsync(outcome -> deleted(delete, outcome), call.responseExecutor());
    }

    /** Kafka without an authorizer responds alike, and MirrorMaker relies on it. */
    private void requireAuthorizer() {
        if (calls.authorizer().mode() == AuthorizationMode.AUTHORIZATION_MODE_OFF) {
            throw Errors.SECURITY_DISABLED.exception("this broker ignores ACLs; set authorizer.mode");
        }
    }

    private static DescribeAclsResponseData described(DescribeAclsResponse found) {
        Map<DescribeAclsResource, List<AclDescription>> byResource = new LinkedHashMap<>();
        for (Acl acl : found.getAclsList()) {
            var resource = new DescribeAclsResource()
                    .setResourceType((byte) acl.getResourceTypeValue())
                    .setResourceName(acl.getResourceName())
                    .setPatternType((byte) acl.getPatternTypeValue());
            byResource
                    .computeIfAbsent(resource, key -> new ArrayList<>())
                    .add(new AclDescription()
                            .setPrincipal(acl.getPrincipal())
                            .setHost(acl.getHost())
                            .setOperation((byte) acl.getOperationValue())
                            .setPermissionType((byte) acl.getPermissionTypeValue()));
        }
        DescribeAclsResponseData response = new DescribeAclsResponseData();
        byResource.forEach((resource, acls) ->
                response.resources().add(resource.duplicate().setAcls(acls)));
        return response;
    }

    private static CreateAclsResponseData created(List<Acl> acls, CreateAclsResponse outcome) {
        CreateAclsResponseData response = new CreateAclsResponseData();
        for (Acl acl : acls) {
            String problem = Acls.problem(acl);
            Result result = problem == null
                    ? Result.of(outcome.getError(), outcome.getErrorMessage())
                    : new Result(Errors.INVALID_REQUEST, problem);
            response.results()
                    .add(new AclCreationResult().setErrorCode(result.code()).setErrorMessage(result.message()));
        }
        return response;
    }

    /** The engine reports an ACL under the first filter that matches it, and Kafka under each. */
    private static DeleteAclsResponseData deleted(DeleteAclsRequest request, DeleteAclsResponse outcome) {
        Result result = Result.of(outcome.getError(), outcome.getErrorMessage());
        if (result.error() != Errors.NONE) {
            throw result.error().exception(result.message());
        }
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        List<Acl> earlier = new ArrayList<>();
        int repeatsLeft = REPEATED_MATCHES_MAX;
        for (int i = 0; i < outcome.getResultsCount(); i++) {
            AclFilter filter = request.getFilters(i);
            List<Acl> matches = new ArrayList<>(earlier.stream()
                    .filter(acl -> Acls.matches(filter, acl))
                    .limit(repeatsLeft)
                    .toList());
            repeatsLeft -= matches.size();
            matches.addAll(outcome.getResults(i).getAclsList());
            earlier.addAll(outcome.getResults(i).getAclsList());
            response.filterResults()
                    .add(new DeleteAclsFilterResult()
                            .setMatchingAcls(
                                    matches.stream().map(AclApis::match).toList()));
        }
        response.filterResults().forEach(success -> success.setErrorMessage(null));
        return response;
    }

    private static DeleteAclsMatchingAcl match(Acl acl) {
        return new DeleteAclsMatchingAcl()
                .setErrorMessage(null)
                .setResourceType((byte) acl.getResourceTypeValue())
                .setResourceName(acl.getResourceName())
                .setPatternType((byte) acl.getPatternTypeValue())
                .setPrincipal(acl.getPrincipal())
                .setHost(acl.getHost())
                .setOperation((byte) acl.getOperationValue())
                .setPermissionType((byte) acl.getPermissionTypeValue());
    }

    private static Acl acl(AclCreation acl) {
        return Acl.newBuilder()
                .setResourceTypeValue(acl.resourceType())
                .setResourceName(acl.resourceName())
                .setPatternTypeValue(acl.resourcePatternType())
                .setPrincipal(acl.principal())
                .setHost(acl.host())
                .setOperationValue(acl.operation())
                .setPermissionTypeValue(acl.permissionType())
                .build();
    }

    static AclFilter filter(DeleteAclsFilter kafka) {
        AclFilter.Builder filter = AclFilter.newBuilder()
                .setResourceTypeValue(selector(kafka.resourceTypeFilter()))
                .setPatternTypeValue(selector(kafka.patternTypeFilter()))
                .setOperationValue(selector(kafka.operation()))
                .setPermissionTypeValue(selector(kafka.permissionType()));
        Optional.ofNullable(kafka.resourceNameFilter()).ifPresent(filter::setResourceName);
        Optional.ofNullable(kafka.principalFilter()).ifPresent(filter::setPrincipal);
        Optional.ofNullable(kafka.hostFilter()).ifPresent(filter::setHost);
        return filter.build();
    }

    /** Kafka's UNKNOWN has the number of the engine's "any". Passed through, it would delete every ACL. */
    private static int selector(byte code) {
        if (code == KAFKA_UNKNOWN) {
            throw Errors.INVALID_REQUEST.exception("an ACL filter has an UNKNOWN element");
        }
        return code == KAFKA_ANY ? 0 : code;
    }
}
