// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.grpc.MethodDescriptor;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterQuotasRequest;
import io.tidemark.v1.AlterQuotasResponse;
import io.tidemark.v1.AlterUsersRequest;
import io.tidemark.v1.AlterUsersResponse;
import io.tidemark.v1.CreateAclsRequest;
import io.tidemark.v1.CreateAclsResponse;
import io.tidemark.v1.DeleteAclsRequest;
import io.tidemark.v1.DeleteAclsResponse;
import io.tidemark.v1.DescribeAclsRequest;
import io.tidemark.v1.DescribeQuotasRequest;
import io.tidemark.v1.DescribeQuotasResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.DescribeUsersRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ExportUsersRequest;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.UserChange;
import io.tidemark.v1.UserDescription;
import io.tidemark.v1.WhoAmIRequest;
import io.tidemark.v1.WhoAmIResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Manages users, ACLs and quotas; see {@link Admin#security}. Thread-safe. Calls block and fail with {@link
 * io.tidemark.client.TidemarkException}. Changes are safe to repeat, and reach other brokers
 * shortly after the call returns.
 */
public final class SecurityAdmin {
    private static final int ACLS_PER_REQUEST = 250;
    private static final List<ScramMechanism> MECHANISMS =
            List.of(ScramMechanism.SCRAM_MECHANISM_SHA_256, ScramMechanism.SCRAM_MECHANISM_SHA_512);

    private final AnyNodeCalls calls;
    private final int timeoutMs;

    SecurityAdmin(AnyNodeCalls calls, int timeoutMs) {
        this.calls = calls;
        this.timeoutMs = timeoutMs;
    }

    /** This client's principal and address, as a broker sees them. */
    public WhoAmIResponse whoAmI() {
        return read("identify the caller", SecurityServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
    }

    /**
     * Whether a broker would let this client do each of up to 1,000 things; see {@code WhoAmIRequest.checks}. Changes nothing.
     */
    public List<Boolean> checkPermissions(List<Acl> checks) {
        return read(
                        "check permissions",
                        SecurityServiceGrpc.getWhoAmIMethod(),
                        WhoAmIRequest.newBuilder().addAllChecks(checks).build())
                .getAllowedList();
    }

    /**
     * The password verifiers of all users but the administrators. Keep them secret. Needs TLS, and Alter on the cluster or an
     * entry in {@code credential.export.users}.
     *
     * @param known the previous result, which is returned if nothing has changed, or the default instance
     */
    public ExportUsersResponse exportUsers(ExportUsersResponse known) {
        ExportUsersResponse export = change(
                "export users",
                SecurityServiceGrpc.getExportUsersMethod(),
                ExportUsersRequest.newBuilder()
                        .setKnownDigest(known.getDigest())
                        .build(),
                ExportUsersResponse::getError,
                ExportUsersResponse::getErrorMessage);
        return export.getDigest().equals(known.getDigest()) ? known : export;
    }

    /** Whether this client may describe a topic of this name. Listings omit the others, as if they did not exist. */
    public boolean mayDescribeTopic(String name) {
        return read(
                                "describe topic " + name,
                                AdminServiceGrpc.getDescribeTopicsMethod(),
                                DescribeTopicsRequest.newBuilder()
                                        .addNames(name)
                                        .build())
                        .getTopics(0)
                        .getError()
                != ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
    }

    /**
     * Creates a user or replaces its password, for every mechanism. Only salted verifiers leave this process.
     *
     * @throws IllegalArgumentException if the password is empty or too long
     */
    public void setPassword(String user, String password) {
        UserChange.Builder change = UserChange.newBuilder().setName(user);
        MECHANISMS.forEach(mechanism -> change.addSet(ScramVerifiers.fromPassword(mechanism, password)));
        alterUsers(List.of(change.build()));
    }

    /** Deletes a user's password, if it has one. Its ACLs and quota remain. */
    public void deleteUser(String user) {
        alterUsers(List.of(
                UserChange.newBuilder().setName(user).addAllRemove(MECHANISMS).build()));
    }

    /** Applies up to 1,000 changes, all or none. */
    public void alterUsers(List<UserChange> changes) {
        change(
                "alter users",
                SecurityServiceGrpc.getAlterUsersMethod(),
                AlterUsersRequest.newBuilder().addAllChanges(changes).build(),
                AlterUsersResponse::getError,
                AlterUsersResponse::getErrorMessage);
    }

    /** Those of the named users that have a password, in name order; all such users for an empty list. */
    public List<UserDescription> describeUsers(List<String> names) {
        return read(
                        "describe users",
                        SecurityServiceGrpc.getDescribeUsersMethod(),
                        DescribeUsersRequest.newBuilder().addAllNames(names).build())
                .getUsersList();
    }

    /**
     * Adds ACLs; see {@link io.tidemark.security.Acls#allow}. Up to 250 are added atomically. Of a longer list the denials
     * come first, so that a partial result never allows more than the whole.
     */
    public void createAcls(Collection<Acl> acls) {
        List<Acl> ordered = acls.stream()
                .sorted(Comparator.comparing(
                        acl -> acl.getPermissionType() != AclPermissionType.ACL_PERMISSION_TYPE_DENY))
                .toList();
        for (int from = 0; from < ordered.size(); from += ACLS_PER_REQUEST) {
            CreateAclsRequest request = CreateAclsRequest.newBuilder()
                    .addAllAcls(ordered.subList(from, Math.min(ordered.size(), from + ACLS_PER_REQUEST)))
                    .build();
            change(
                    "create ACLs",
                    SecurityServiceGrpc.getCreateAclsMethod(),
                    request,
                    CreateAclsResponse::getError,
                    CreateAclsResponse::getErrorMessage);
        }
    }

    /** Removes the ACLs that match any of up to 1,000 filters. Returns them, except those that a retried attempt had removed. */
    public List<Acl> deleteAcls(List<AclFilter> filters) {
        return change(
                        "delete ACLs",
                        SecurityServiceGrpc.getDeleteAclsMethod(),
                        DeleteAclsRequest.newBuilder().addAllFilters(filters).build(),
                        DeleteAclsResponse::getError,
                        DeleteAclsResponse::getErrorMessage)
                .getResultsList()
                .stream()
                .flatMap(result -> result.getAclsList().stream())
                .toList();
    }

    /** All ACLs, ordered by resource. */
    public List<Acl> describeAcls() {
        return describeAcls(AclFilter.getDefaultInstance());
    }

    /** The ACLs that match a filter, ordered by resource. */
    public List<Acl> describeAcls(AclFilter filter) {
        return read(
                        "describe ACLs",
                        SecurityServiceGrpc.getDescribeAclsMethod(),
                        DescribeAclsRequest.newBuilder().setFilter(filter).build())
                .getAclsList();
    }

    /** Applies up to 1,000 changes, all or none. */
    public void alterQuotas(List<QuotaChange> changes) {
        OlderClusters.refuse(calls, timeoutMs, "alter quotas");
        change(
                "alter quotas",
                SecurityServiceGrpc.getAlterQuotasMethod(),
                AlterQuotasRequest.newBuilder().addAllChanges(changes).build(),
                AlterQuotasResponse::getError,
                AlterQuotasResponse::getErrorMessage);
    }

    /** The quotas of users, in name order. The default quota has an empty name. */
    public List<Quota> describeQuotas() {
        return quotas(false).getQuotasList();
    }

    /** The quotas of users, then those that have a client id. */
    public List<Quota> describeAllQuotas() {
        return quotas(true).getQuotasList();
    }

    private DescribeQuotasResponse quotas(boolean withClientIds) {
        return read(
                "describe quotas",
                SecurityServiceGrpc.getDescribeQuotasMethod(),
                DescribeQuotasRequest.newBuilder()
                        .setWithClientIds(withClientIds)
                        .build());
    }

    private <Q, R> R read(String what, MethodDescriptor<Q, R> method, Q request) {
        return calls.ask(
                        new AnyNodeCalls.Question<>(
                                what, method, request, response -> ErrorCode.ERROR_CODE_UNSPECIFIED),
                        timeoutMs)
                .value();
    }

    private <Q, R> R change(
            String what,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, ErrorCode> errorOf,
            Function<R, String> messageOf) {
        R response = calls.ask(new AnyNodeCalls.Question<>(what, method, request, errorOf), timeoutMs)
                .value();
        AdminErrors.check(what, errorOf.apply(response), messageOf.apply(response));
        return response;
    }
}
