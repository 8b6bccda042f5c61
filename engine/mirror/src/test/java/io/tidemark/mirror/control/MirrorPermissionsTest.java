// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.MethodDescriptor;
import io.tidemark.engine.request.Permission;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.CreateMirrorRequest;
import io.tidemark.v1.MirrorRedirect;
import io.tidemark.v1.MirrorServiceGrpc;
import io.tidemark.v1.MirrorSpec;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MirrorPermissionsTest {
    @Test
    void everyRpcIsDeniedBeforeItReachesTheControlPlane() throws ReflectiveOperationException {
        for (MethodDescriptor<?, ?> rpc :
                MirrorServiceGrpc.getServiceDescriptor().getMethods()) {
            Permission needed = rpc.getFullMethodName().matches(".*/(List|Describe).*")
                    ? Permission.CLUSTER_DESCRIBE
                    : Permission.CLUSTER_ALTER;
            MirrorService service = new MirrorService((context, permission, resource) -> permission != needed, () -> {
                throw new AssertionError("reached the control plane");
            });
            Method method = Stream.of(MirrorService.class.getMethods())
                    .filter(each -> each.getName().equalsIgnoreCase(rpc.getBareMethodName()))
                    .findFirst()
                    .orElseThrow();
            Object request = method.getParameterTypes()[0]
                    .getMethod("getDefaultInstance")
                    .invoke(null);

            assertThatThrownBy(() -> method.invoke(service, request, null))
                    .cause()
                    .hasMessageStartingWith("PERMISSION_DENIED")
                    .hasMessageContaining(needed.name());
        }
    }

    @Test
    @SuppressWarnings("NullAway") // A denied call never uses its observer.
    void aLinkThatCopiesAclsNeedsThePermissionToChangeThem() {
        MirrorService service = new MirrorService(
                (context, permission, resource) -> permission != Permission.CLUSTER_ALTER_SECURITY, () -> {
                    throw new AssertionError("reached the control plane");
                });
        CreateMirrorRequest request = CreateMirrorRequest.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setSyncAcls(true))
                .build();

        assertThatThrownBy(() -> service.createMirror(request, null)).hasMessageStartingWith("PERMISSION_DENIED");
    }

    @Test
    @SuppressWarnings("NullAway") // A denied call does not use its observer.
    void redirectingClientsIsRefusedInAuditModeToo() {
        MirrorService service = new MirrorService(
                (context, permission, resource) -> permission != Permission.CLUSTER_ALTER_SECURITY, () -> {
                    throw new AssertionError("reached the control plane");
                });
        AlterMirrorRequest request = AlterMirrorRequest.newBuilder()
                .setRedirect(MirrorRedirect.newBuilder().setEnabled(true))
                .build();

        assertThatThrownBy(() -> service.alterMirror(request, null)).hasMessageContaining("CLUSTER_ALTER_SECURITY");
    }

    @Test
    @SuppressWarnings("NullAway") // A denied call does not use its observer.
    void changingTheSourceNeedsThePermissionToChangeAcls() {
        MirrorService service = new MirrorService(
                (context, permission, resource) -> permission != Permission.CLUSTER_ALTER_SECURITY, () -> {
                    throw new AssertionError("reached the control plane");
                });

        assertThatThrownBy(() -> service.alterMirror(
                        AlterMirrorRequest.newBuilder().setSource("").build(), null))
                .hasMessageContaining("CLUSTER_ALTER_SECURITY");
    }
}
