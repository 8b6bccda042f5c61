// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static io.tidemark.engine.request.RequestContext.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.tidemark.engine.observe.BrokerSnapshot;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.admin.AdminRequests;
import io.tidemark.engine.request.admin.TopicRequests;
import io.tidemark.engine.request.admin.TopicStateRequests;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.ImageProgress;
import io.tidemark.engine.runtime.StartingBrokers;
import io.tidemark.engine.transaction.Results;
import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.HeartbeatAnswer;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterTopicsRequest;
import io.tidemark.v1.ChangeRetractionsRequest;
import io.tidemark.v1.ConsumerHeartbeatRequest;
import io.tidemark.v1.CreateTopicInStateRequest;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchOffsetsRequest;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TopicState;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.TreePMap;

/** Every admin and group RPC enforces the permission that it declares, and its limits, before it does anything. */
class ControlPermissionsTest {
    private static final String NAME = "orders";
    private static final UUID ID = new UUID(1, 1);

    /** These omit what the caller may not see instead of failing; GroupWireTest and AccessRulesTest cover them. */
    private static final List<String> FILTERING =
            List.of("ListTopics", "DescribeTopics", "ListGroups", "ListGroupConfigs", "ListRetractions");

    private Authorizer authorizer = Authorizer.ALLOW_ALL;

    static Stream<Named<MethodDescriptor<?, ?>>> rpcs() {
        return Stream.of(AdminServiceGrpc.getServiceDescriptor(), GroupServiceGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .filter(rpc -> !FILTERING.contains(rpc.getBareMethodName()))
                .filter(rpc -> !RpcPermissions.WITHOUT_ACL.contains(rpc.getFullMethodName()))
                .map(rpc -> Named.of(rpc.getFullMethodName(), rpc));
    }

    @ParameterizedTest
    @MethodSource("rpcs")
    void aCallerWithEveryOtherPermissionIsDenied(MethodDescriptor<?, ?> rpc) throws Exception {
        Permission declared =
                Objects.requireNonNull(RpcPermissions.of(rpc.getFullMethodName()), "declare it in RpcPermissions");
        deny(declared, declared.resource() == Permission.Resource.CLUSTER ? Authorizer.CLUSTER : NAME);
        Object service = AdminServiceGrpc.SERVICE_NAME.equals(rpc.getServiceName())
                ? adminService()
                : new GroupService(groups());
        Method method = Stream.of(service.getClass().getMethods())
                .filter(each -> each.getName().equalsIgnoreCase(rpc.getBareMethodName()))
                .findFirst()
                .orElseThrow();
        Message.Builder request = (Message.Builder)
                method.getParameterTypes()[0].getMethod("newBuilder").invoke(null);
        request.getDescriptorForType().getFields().stream()
                .filter(field ->
                        List.of("name", "topic", "group_id", "member_id").contains(field.getName()))
                .forEach(field -> request.setField(field, NAME));
        if (request instanceof ChangeRetractionsRequest.Builder change) {
            change.addRetractionsBuilder().setTopicId(WireIds.toWire(ID));
        }

        assertThatThrownBy(() -> method.invoke(service, request.build(), null))
                .cause()
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageStartingWith("PERMISSION_DENIED")
                .hasMessageContaining(declared.name());
    }

    @Test
    void topicsThatTheCallerMayNotDescribeAreHidden() {
        assertThat(admin().topics()
                        .listTopics(LOCAL, ListTopicsRequest.getDefaultInstance())
                        .getTopicsList())
                .hasSize(1);
        deny(Permission.TOPIC_DESCRIBE, NAME);
        TopicRequests topics = admin().topics();

        assertThat(topics.listTopics(LOCAL, ListTopicsRequest.getDefaultInstance())
                        .getTopicsList())
                .isEmpty();
        assertThat(topics.describeTopics(LOCAL, DescribeTopicsRequest.getDefaultInstance())
                        .getTopicsList())
                .isEmpty();
        assertThat(topics.describeTopics(
                                LOCAL,
                                DescribeTopicsRequest.newBuilder()
                                        .addNames(NAME)
                                        .build())
                        .getTopicsList())
                .containsExactly(TopicDescription.newBuilder()
                        .setName(NAME)
                        .setError(ErrorCode.ERROR_CODE_NOT_AUTHORIZED)
                        .build());
        assertThatThrownBy(() -> groups().consumerHeartbeat(
                                LOCAL,
                                ConsumerHeartbeatRequest.newBuilder()
                                        .setGroupId("g")
                                        .setMemberId("m")
                                        .addTopics(NAME)
                                        .build()))
                .hasMessageContaining("TOPIC_DESCRIBE");
    }

    @Test
    void namingATopicByIdDoesNotAvoidTheCheck() {
        DeleteTopicRequest byId =
                DeleteTopicRequest.newBuilder().setTopicId(WireIds.toWire(ID)).build();
        deny(Permission.TOPIC_DELETE, NAME);
        assertThatThrownBy(() -> admin().topics().deleteTopic(LOCAL, byId)).hasMessageContaining("TOPIC_DELETE");

        authorizer = (context, permission, resource) -> false;
        assertThat(admin().topics().deleteTopic(LOCAL, byId))
                .isCompletedWithValueMatching(
                        response -> response.getError() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void changingClusterDefaultsNeedsAClusterPermission() {
        deny(Permission.CLUSTER_ALTER_CONFIGS, Authorizer.CLUSTER);

        assertThatThrownBy(() -> admin().configs().alterConfigs(LOCAL, AlterConfigsRequest.getDefaultInstance()))
                .hasMessageContaining("CLUSTER_ALTER_CONFIGS");
    }

    @Test
    void repeatingAnEntryCannotInflateTheResponse() {
        assertThatThrownBy(() -> admin().topics()
                        .describeTopics(
                                LOCAL,
                                DescribeTopicsRequest.newBuilder()
                                        .addAllNames(Collections.nCopies(2_000, NAME))
                                        .build()))
                .hasMessageContaining("repeated topics; the limit is");
        assertThatThrownBy(() -> groups().fetchOffsets(
                                LOCAL,
                                FetchOffsetsRequest.newBuilder()
                                        .setGroupId("g")
                                        .addTopics(TopicPartitions.newBuilder()
                                                .setTopic(NAME)
                                                .addAllPartitions(Collections.nCopies(2_000, 0)))
                                        .build()))
                .hasMessageContaining("repeated partitions; the limit is");
    }

    @Test
    void aRenameNeedsPermissionsOnBothNames() {
        AlterTopicsRequest.Builder rename = AlterTopicsRequest.newBuilder();
        rename.addTopicsBuilder().setTopicId(WireIds.toWire(ID)).setNewName("other");
        for (Permission needed : List.of(
                Permission.TOPIC_ALTER,
                Permission.TOPIC_READ,
                Permission.TOPIC_DELETE,
                Permission.TOPIC_CREATE,
                Permission.TOPIC_WRITE)) {
            deny(needed, needed == Permission.TOPIC_CREATE || needed == Permission.TOPIC_WRITE ? "other" : NAME);
            assertThatThrownBy(() -> new TopicStateRequests(backend()).alterTopics(LOCAL, rename.build()))
                    .hasMessageContaining(needed.name());
        }
    }

    @Test
    void attachingATopicToAMirrorLinkNeedsAClusterPermission() {
        deny(Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        TopicStateRequests states = new TopicStateRequests(backend());
        AlterTopicsRequest.Builder alter = AlterTopicsRequest.newBuilder();
        alter.addTopicsBuilder().setTopicId(WireIds.toWire(ID)).setState(TopicState.TOPIC_STATE_MIRROR);
        CreateTopicInStateRequest.Builder create = CreateTopicInStateRequest.newBuilder();
        create.getStatusBuilder().setState(TopicState.TOPIC_STATE_MIRROR);

        assertThatThrownBy(() -> states.alterTopics(LOCAL, alter.build())).hasMessageContaining("CLUSTER_ALTER");
        assertThatThrownBy(() -> states.createTopicInState(LOCAL, create.build()))
                .hasMessageContaining("CLUSTER_ALTER");
    }

    private void deny(Permission denied, String name) {
        authorizer = (context, permission, resource) -> permission != denied || !resource.equals(name);
    }

    @SuppressWarnings("NullAway") // No request here may reach a partition.
    private AdminService adminService() {
        return new AdminService(backend(), null);
    }

    private AdminRequests admin() {
        return new AdminRequests(backend());
    }

    private AdminBackend backend() {
        return backend(authorizer);
    }

    static AdminBackend backend(Authorizer authorizer) {
        return new AdminBackend(
                new ReadOnlyMetadata(image()),
                new ImageProgress(),
                new StartingBrokers(Clock.system()),
                new BrokerIdentity(1),
                "c",
                1,
                1,
                Map.of(),
                () -> new BrokerSnapshot(0, 0, 0, List.of(), List.of(), List.of(), List.of()),
                authorizer,
                () -> 0,
                Integer.MAX_VALUE);
    }

    @SuppressWarnings("NullAway") // No request here may reach a coordinator.
    private GroupRequests groups() {
        return new GroupRequests(
                null,
                null,
                ControlPermissionsTest::image,
                Clock.system(),
                authorizer,
                (grant, result) -> result.accept(Results.failed(
                        ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL, "this broker has no transaction coordinator")));
    }

    private static ClusterImage image() {
        PartitionImage partition = MetadataCodec.fromProto(
                PartitionRecord.newBuilder().addReplicas(1).build());
        TopicImage topic = new TopicImage(ID, NAME, Collections.nCopies(100, partition), new TreeMap<>());
        return new ClusterImage(
                1,
                "c",
                TreePMap.empty(),
                TreePMap.singleton(ID, topic),
                TreePMap.singleton(NAME, ID),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
    }

    private record ReadOnlyMetadata(ClusterImage image) implements MetadataClient {
        @Override
        public CompletionStage<CommandAnswer> submit(ClusterCommand command, long timeoutMs) {
            throw new AssertionError("submitted " + command);
        }

        @Override
        public CompletionStage<HeartbeatAnswer> heartbeat(Heartbeat heartbeat) {
            throw new AssertionError("sent a heartbeat");
        }

        @Override
        public void addListener(ImageListener listener) {}

        @Override
        public int controllerId() {
            return -1;
        }

        @Override
        public void close() {}
    }
}
