// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.MethodDescriptor;
import io.tidemark.engine.request.Permission;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DrillServiceGrpc;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.LagServiceGrpc;
import io.tidemark.v1.MirrorServiceGrpc;
import io.tidemark.v1.NodeServiceGrpc;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.ShareServiceGrpc;
import io.tidemark.v1.TierServiceGrpc;
import io.tidemark.v1.TopicStateServiceGrpc;
import io.tidemark.v1.TransactionPeerServiceGrpc;
import io.tidemark.v1.TransactionServiceGrpc;
import io.tidemark.v1.TransferServiceGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The permission that each RPC requires. The request layer checks it, because only that layer knows the resource.
 * {@link AccessCalls} checks it for the controller's service, which is outside the engine.
 */
final class RpcPermissions {
    /** RPCs that need a login where one is required, but no ACL. */
    static final Set<String> WITHOUT_ACL =
            Set.of(SecurityServiceGrpc.SERVICE_NAME + "/WhoAmI", AdminServiceGrpc.SERVICE_NAME + "/DescribeCluster");

    private static final Map<String, Permission> REQUIRED = new HashMap<>();

    static {
        String produce = ProduceServiceGrpc.SERVICE_NAME;
        declare(produce, Permission.TOPIC_WRITE, "Produce", "ProduceStream");
        declare(produce, Permission.CLUSTER_IDEMPOTENT_WRITE, "InitProducerId");
        declare(produce, Permission.TOPIC_DELETE, "DeleteRecords");
        declare(FetchServiceGrpc.SERVICE_NAME, Permission.TOPIC_READ, "Fetch", "FetchStream");
        declare(FetchServiceGrpc.SERVICE_NAME, Permission.TOPIC_DESCRIBE, "ListOffsets");
        declare(TransferServiceGrpc.SERVICE_NAME, Permission.TOPIC_IMPORT, "Import");
        declare(LagServiceGrpc.SERVICE_NAME, Permission.CLUSTER_ACTION, "ReadLag");
        declare(LagServiceGrpc.SERVICE_NAME, Permission.TOPIC_DESCRIBE, "DescribeLag");
        declare(TransactionPeerServiceGrpc.SERVICE_NAME, Permission.CLUSTER_ACTION, "Exchange");
        declare(ReplicaServiceGrpc.SERVICE_NAME, Permission.CLUSTER_ACTION, "ReplicaFetch", "ReadCopy");

        declare(NodeServiceGrpc.SERVICE_NAME, Permission.CLUSTER_DESCRIBE, "DescribeNodeSecurity");

        String controller = ControllerServiceGrpc.SERVICE_NAME;
        declare(controller, Permission.CLUSTER_ACTION, "SubmitCommand", "BrokerHeartbeats", "FollowMetadata");
        declare(controller, Permission.CLUSTER_DESCRIBE, "DescribeQuorum");
        declare(controller, Permission.CLUSTER_ALTER, "ChangeQuorum");

        String group = GroupServiceGrpc.SERVICE_NAME;
        declare(group, Permission.GROUP_READ, "ConsumerHeartbeat", "LeaveGroup", "CommitOffsets");
        declare(group, Permission.GROUP_DESCRIBE, "FindCoordinator", "FetchOffsets", "ListGroups", "DescribeGroup");
        declare(group, Permission.GROUP_DELETE, "DeleteGroup", "DeleteOffsets");

        declare(DrillServiceGrpc.SERVICE_NAME, Permission.CLUSTER_ALTER, "ChangeDrill");
        declare(TopicStateServiceGrpc.SERVICE_NAME, Permission.TOPIC_CREATE, "CreateTopicInState");
        declare(TopicStateServiceGrpc.SERVICE_NAME, Permission.TOPIC_ALTER, "AlterTopics");

        String mirror = MirrorServiceGrpc.SERVICE_NAME;
        declare(mirror, Permission.CLUSTER_DESCRIBE, "ListMirrors", "DescribeMirror");
        declare(
                mirror,
                Permission.CLUSTER_ALTER,
                "CreateMirror",
                "AlterMirror",
                "DeleteMirror",
                "SwitchMirror",
                "ReverseMirror");

        String admin = AdminServiceGrpc.SERVICE_NAME;
        declare(admin, Permission.TOPIC_CREATE, "CreateTopic", "UndeleteTopic");
        declare(admin, Permission.TOPIC_DELETE, "DeleteTopic", "ChangeRetractions");
        declare(admin, Permission.TOPIC_ALTER, "CreatePartitions");
        declare(admin, Permission.TOPIC_DESCRIBE, "ListTopics", "DescribeTopics", "ListRetractions");
        declare(admin, Permission.TOPIC_ALTER_CONFIGS, "AlterConfigs");
        declare(admin, Permission.TOPIC_DESCRIBE_CONFIGS, "DescribeConfigs");
        declare(admin, Permission.GROUP_ALTER_CONFIGS, "AlterGroupConfigs");
        declare(admin, Permission.GROUP_DESCRIBE_CONFIGS, "DescribeGroupConfigs", "ListGroupConfigs");
        declare(admin, Permission.CLUSTER_DESCRIBE, "RecordBackups", "DescribeBackups");
        declare(admin, Permission.CLUSTER_DESCRIBE, "DescribeReplicas", "PlanReassignments", "DescribeBalancer");
        declare(
                admin,
                Permission.CLUSTER_ALTER,
                "AlterReassignments",
                "UnregisterBroker",
                "DrainBroker",
                "AlterBalancer",
                "ElectLeaders");
    }

    static {
        String security = SecurityServiceGrpc.SERVICE_NAME;
        declare(security, Permission.CLUSTER_ALTER_SECURITY, "AlterUsers", "ExportUsers", "CreateAcls", "DeleteAcls");
        declare(security, Permission.CLUSTER_DESCRIBE, "DescribeUsers", "DescribeAcls");
        declare(security, Permission.CLUSTER_ALTER_CONFIGS, "AlterQuotas");
        declare(security, Permission.CLUSTER_DESCRIBE_CONFIGS, "DescribeQuotas");

        declare(ShareServiceGrpc.SERVICE_NAME, Permission.GROUP_READ, "ShareHeartbeat", "ShareFetch");
        declare(ShareServiceGrpc.SERVICE_NAME, Permission.GROUP_DESCRIBE, "DescribeSharePartitions");
        String transaction = TransactionServiceGrpc.SERVICE_NAME;
        declare(
                transaction,
                Permission.TRANSACTIONAL_ID_WRITE,
                "InitTransactions",
                "CommitTransactionOffsets",
                "EndTransaction");
        declare(
                transaction,
                Permission.TRANSACTIONAL_ID_DESCRIBE,
                "FindTransactionCoordinator",
                "ListTransactions",
                "DescribeTransaction");
        declare(transaction, Permission.CLUSTER_ALTER, "AbortTransaction");

        String tier = TierServiceGrpc.SERVICE_NAME;
        declare(tier, Permission.CLUSTER_DESCRIBE, "DescribeTier");
        declare(tier, Permission.CLUSTER_ALTER, "ListTierTopics", "MountTier", "TakeOverTier", "InitTier");
    }

    private RpcPermissions() {}

    private static void declare(String service, Permission permission, String... methods) {
        for (String method : methods) {
            REQUIRED.put(MethodDescriptor.generateFullMethodName(service, method), permission);
        }
    }

    /** Takes the full name of a service or a method. */
    static boolean isHealth(String name) {
        return name.startsWith("grpc.health.");
    }

    /** Takes the full name of a service or a method. */
    static boolean isReflection(String name) {
        return name.startsWith("grpc.reflection.");
    }

    /** Null for health checks, reflection and {@link #WITHOUT_ACL}. */
    static @Nullable Permission of(String fullMethodName) {
        return REQUIRED.get(fullMethodName);
    }
}
