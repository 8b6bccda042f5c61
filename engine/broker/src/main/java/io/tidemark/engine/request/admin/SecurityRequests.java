// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID;

import com.google.protobuf.Message;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Acl;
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
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserDescription;
import io.tidemark.v1.UserRecord;
import io.tidemark.v1.WhoAmIRequest;
import io.tidemark.v1.WhoAmIResponse;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Reads and changes users, ACLs and quotas. Only an export contains verifiers. See {@link AdminRequests}. */
public final class SecurityRequests {
    /** Most users, ACLs, filters or quotas that one change may list. */
    public static final int CHANGES_MAX = 1_000;

    /** A change must fit into one entry of the metadata log. */
    static final int CHANGE_MAX_BYTES = 480 << 10;

    private static final int NAMES_MAX = 10_000;

    private final AdminBackend backend;
    private final Authorizer authorizer;

    SecurityRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    /** Describes the caller. */
    public WhoAmIResponse whoAmI(RequestContext context, WhoAmIRequest request) {
        WhoAmIResponse.Builder response = WhoAmIResponse.newBuilder();
        if (authorizer.isReady() && authorizer.allows(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER)) {
            response.setHidesTopics(backend.metadata().image().topicIds().keySet().stream()
                    .anyMatch(name -> !TopicAccess.isInternal(name)
                            && !authorizer.allows(context, Permission.TOPIC_DESCRIBE, name)));
        }
        ControlLimits.check(request.getChecksCount(), CHANGES_MAX, "checks");
        request.getChecksList().forEach(check -> response.addAllowed(allows(context, check)));
        return response.setPrincipal(context.principal().toString())
                .setHost(context.host())
                .setSuperUser(authorizer.isSuperUser(context))
                .setAuthorization(authorizer.mode())
                .build();
    }

    private boolean allows(RequestContext context, Acl check) {
        boolean reads = check.getOperation() == ACL_OPERATION_READ;
        boolean writes = check.getOperation() == ACL_OPERATION_WRITE;
        String name = check.getResourceName();
        ControlLimits.check(name.length(), ControlLimits.TRANSACTIONAL_ID_MAX_CHARS, "characters in a name");
        return switch (check.getResourceType()) {
            case ACL_RESOURCE_TYPE_TOPIC ->
                (reads || writes)
                        && authorizer.allows(context, reads ? Permission.TOPIC_READ : Permission.TOPIC_WRITE, name);
            case ACL_RESOURCE_TYPE_GROUP -> reads && authorizer.allows(context, Permission.GROUP_READ, name);
            case ACL_RESOURCE_TYPE_TRANSACTIONAL_ID ->
                writes && authorizer.allows(context, Permission.TRANSACTIONAL_ID_WRITE, name);
            default -> false;
        };
    }

    /** Returns the password verifiers of all users but the administrators. {@code encrypted} is true if the connection uses TLS. */
    public CompletionStage<ExportUsersResponse> exportUsers(
            RequestContext context, ExportUsersRequest request, boolean encrypted) {
        return new UserExport(backend).run(context, request, encrypted);
    }

    /** Sets and removes password verifiers, all or none. */
    public CompletionStage<AlterUsersResponse> alterUsers(RequestContext context, AlterUsersRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER);
        checkSize(request, request.getChangesCount(), "users");
        return backend.submit(context, request, new SecurityCommands.AlterUsers(request.getChangesList()))
                .thenApply(answer -> AlterUsersResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    /** Describes the named users that exist, or all users. */
    public DescribeUsersResponse describeUsers(RequestContext context, DescribeUsersRequest request) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        ControlLimits.check(request.getNamesCount(), NAMES_MAX, "users");
        Set<String> names = new HashSet<>(request.getNamesList());
        DescribeUsersResponse.Builder response = DescribeUsersResponse.newBuilder();
        for (UserRecord user :
                backend.metadata().image().rows(SecurityTables.USERS).values()) {
            if (names.isEmpty() || names.contains(user.getName())) {
                UserDescription.Builder description = response.addUsersBuilder().setName(user.getName());
                for (ScramVerifier verifier : user.getVerifiersList().stream()
                        .sorted(Comparator.comparing(ScramVerifier::getMechanism))
                        .toList()) {
                    description
                            .addCredentialsBuilder()
                            .setMechanism(verifier.getMechanism())
                            .setIterations(verifier.getIterations());
                }
            }
        }
        return response.build();
    }

    /** Adds ACLs, all or none. */
    public CompletionStage<CreateAclsResponse> createAcls(RequestContext context, CreateAclsRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER);
        checkSize(request, request.getAclsCount(), "ACLs");
        return backend.submit(context, request, new SecurityCommands.AlterAcls(request.getAclsList(), List.of()))
                .thenApply(answer -> CreateAclsResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    /** Removes the matching ACLs, including those just created through another broker. */
    public CompletionStage<DeleteAclsResponse> deleteAcls(RequestContext context, DeleteAclsRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER);
        checkSize(request, request.getFiltersCount(), "filters");
        return new AclDeletion(backend, context, request).run();
    }

    /** Lists the matching ACLs. */
    public DescribeAclsResponse describeAcls(RequestContext context, DescribeAclsRequest request) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        List<Acl> acls = backend.metadata().image().rows(SecurityTables.ACLS).values().stream()
                .filter(acl -> Acls.matches(request.getFilter(), acl))
                .toList();
        return DescribeAclsResponse.newBuilder().addAllAcls(acls).build();
    }

    /** Sets and removes quotas, all or none, or only validates the request. */
    public CompletionStage<AlterQuotasResponse> alterQuotas(RequestContext context, AlterQuotasRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER_CONFIGS, Authorizer.CLUSTER);
        checkSize(request, request.getChangesCount(), "quotas");
        List<QuotaChange> changes = request.getChangesList();
        ClusterCommand command = changes.stream().anyMatch(QuotaEntity::needsClientQuotas)
                ? new SecurityCommands.AlterClientQuotas(changes)
                : new SecurityCommands.AlterQuotas(changes);
        CompletionStage<CommandAnswer> done = backend.submit(command, request.getValidateOnly());
        return backend.audited(context, request, done, request.getValidateOnly())
                .thenApply(answer -> AlterQuotasResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    /** Lists all quotas. */
    public DescribeQuotasResponse describeQuotas(RequestContext context, DescribeQuotasRequest request) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE_CONFIGS, Authorizer.CLUSTER);
        ClusterImage image = backend.metadata().image();
        return DescribeQuotasResponse.newBuilder()
                .addAllQuotas(image.rows(SecurityTables.QUOTAS).values())
                .addAllQuotas(
                        request.getWithClientIds()
                                ? image.rows(ClientQuotaRules.TABLE).values()
                                : List.of())
                .setSupportsClientQuotas(true)
                .build();
    }

    private static void checkSize(Message request, int count, String what) {
        ControlLimits.check(count, CHANGES_MAX, what);
        ControlLimits.check(request.getSerializedSize(), CHANGE_MAX_BYTES, "bytes");
    }
}
