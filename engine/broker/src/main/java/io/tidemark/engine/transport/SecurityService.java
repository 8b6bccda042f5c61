// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.admin.SecurityRequests;
import io.tidemark.v1.AlterQuotasRequest;
import io.tidemark.v1.AlterQuotasResponse;
import io.tidemark.v1.AlterUsersRequest;
import io.tidemark.v1.AlterUsersResponse;
import io.tidemark.v1.CreateAclsRequest;
import io.tidemark.v1.CreateAclsResponse;
import io.tidemark.v1.DeleteAclsRequest;
import io.tidemark.v1.DeleteAclsResponse;
import io.tidemark.v1.DescribeAclsRequest;
import io.tidemark.v1.DescribeAclsResponse;
import io.tidemark.v1.DescribeQuotasRequest;
import io.tidemark.v1.DescribeQuotasResponse;
import io.tidemark.v1.DescribeUsersRequest;
import io.tidemark.v1.DescribeUsersResponse;
import io.tidemark.v1.ExportUsersRequest;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.WhoAmIRequest;
import io.tidemark.v1.WhoAmIResponse;

/** The gRPC adapter of {@link SecurityRequests}. */
public final class SecurityService extends SecurityServiceGrpc.SecurityServiceImplBase {
    private final SecurityRequests requests;

    /** Serves the given operations. */
    public SecurityService(SecurityRequests requests) {
        this.requests = requests;
    }

    @Override
    public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> observer) {
        UnaryCalls.now(request, observer, requests::whoAmI);
    }

    @Override
    public void alterUsers(AlterUsersRequest request, StreamObserver<AlterUsersResponse> observer) {
        UnaryCalls.later(request, observer, requests::alterUsers);
    }

    @Override
    public void describeUsers(DescribeUsersRequest request, StreamObserver<DescribeUsersResponse> observer) {
        UnaryCalls.now(request, observer, requests::describeUsers);
    }

    @Override
    public void exportUsers(ExportUsersRequest request, StreamObserver<ExportUsersResponse> observer) {
        UnaryCalls.later(
                request, observer, (context, same) -> requests.exportUsers(context, same, CallContext.ENCRYPTED.get()));
    }

    @Override
    public void createAcls(CreateAclsRequest request, StreamObserver<CreateAclsResponse> observer) {
        UnaryCalls.later(request, observer, requests::createAcls);
    }

    @Override
    public void deleteAcls(DeleteAclsRequest request, StreamObserver<DeleteAclsResponse> observer) {
        UnaryCalls.later(request, observer, requests::deleteAcls);
    }

    @Override
    public void describeAcls(DescribeAclsRequest request, StreamObserver<DescribeAclsResponse> observer) {
        UnaryCalls.now(request, observer, requests::describeAcls);
    }

    @Override
    public void alterQuotas(AlterQuotasRequest request, StreamObserver<AlterQuotasResponse> observer) {
        UnaryCalls.later(request, observer, requests::alterQuotas);
    }

    @Override
    public void describeQuotas(DescribeQuotasRequest request, StreamObserver<DescribeQuotasResponse> observer) {
        UnaryCalls.now(request, observer, requests::describeQuotas);
    }
}
