// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.SecurityServiceGrpc;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AccessCallsTest {
    private static final Principal ADMIN = Principal.user("admin");
    private static final Principal ALICE = Principal.user("alice");

    @ParameterizedTest
    @EnumSource(names = {"AUTHORIZATION_MODE_OFF", "AUTHORIZATION_MODE_AUDIT", "AUTHORIZATION_MODE_ENFORCE"})
    void aStartingNodeServesItsSecurityTablesToNobody(AuthorizationMode mode) {
        AclAuthorizer authorizer =
                new AclAuthorizer(mode, Set.of(ADMIN), AuditLog.NONE, ShareRefusals.NONE, Set.of(ADMIN));
        AccessCalls calls = new AccessCalls(authorizer);
        List<MethodDescriptor<?, ?>> methods = List.of(
                SecurityServiceGrpc.getDescribeAclsMethod(),
                SecurityServiceGrpc.getDescribeUsersMethod(),
                SecurityServiceGrpc.getDescribeQuotasMethod(),
                SecurityServiceGrpc.getCreateAclsMethod());

        for (Principal caller : List.of(ADMIN, ALICE)) {
            assertThat(methods).map(method -> outcome(calls, caller, method)).containsOnly(Status.Code.UNAVAILABLE);
        }
        assertThat(outcome(calls, ADMIN, SecurityServiceGrpc.getWhoAmIMethod())).isEqualTo(Status.Code.OK);
        assertThat(outcome(calls, ADMIN, ControllerServiceGrpc.getChangeQuorumMethod()))
                .isEqualTo(Status.Code.OK);

        authorizer.readyAt(ClusterImage.EMPTY.index());
        assertThat(methods).map(method -> outcome(calls, ADMIN, method)).containsOnly(Status.Code.OK);
    }

    private static Status.Code outcome(AccessCalls calls, Principal caller, MethodDescriptor<?, ?> method) {
        StatusRuntimeException refusal = calls.refusal(new RequestContext(caller, "grpc", "10.0.0.1:5", ""), method);
        return refusal == null ? Status.Code.OK : refusal.getStatus().getCode();
    }
}
