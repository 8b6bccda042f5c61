// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.SecurityRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.AlterUsersRequest;
import io.tidemark.v1.DescribeUsersRequest;
import io.tidemark.v1.DescribeUsersResponse;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserChange;
import io.tidemark.v1.UserDescription;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;

/** DescribeUserScramCredentials and AlterUserScramCredentials (KIP-554). */
final class ScramApis {
    private final AdminCalls calls;

    ScramApis(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<DescribeUserScramCredentialsResponseData> describe(
            KafkaCall call, DescribeUserScramCredentialsRequestData request) {
        List<String> names = request.users() == null
                ? List.of()
                : request.users().stream().map(UserName::name).toList();
        var describe = DescribeUsersRequest.newBuilder().addAllNames(names).build();
        return calls.run(call, () -> calls.requests().security().describeUsers(call.context(), describe))
                .thenApplyAsync(found -> described(names, found), call.responseExecutor())
                // Kafka's own error response throws if the request has no list of users.
                .exceptionally(failure -> new DescribeUserScramCredentialsResponseData()
                        .setErrorCode(KafkaErrors.of(failure).code())
                        .setErrorMessage(Errors.maybeUnwrapException(failure).getMessage()));
    }

    /** The changes of one user succeed or fail together. */
    CompletableFuture<AlterUserScramCredentialsResponseData> alter(
            KafkaCall call, AlterUserScramCredentialsRequestData request) {
        calls.authorizer().require(call.context(), Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER);
        ControlLimits.check(
                request.deletions().size() + request.upsertions().size(), SecurityRequests.CHANGES_MAX, "credentials");
        Set<String> users = new TreeSet<>();
        request.deletions().forEach(deletion -> users.add(deletion.name()));
        request.upsertions().forEach(upsertion -> users.add(upsertion.name()));
        return calls.each(
                        call,
                        users,
                        user -> Result.attempt(Permission.Resource.CLUSTER, () -> submit(call, change(user, request))))
                .thenApply(ScramApis::altered);
    }

    private CompletionStage<Result> submit(KafkaCall call, UserChange change) {
        change.getRemoveList().forEach(removed -> requirePassword(change.getName(), removed));
        return calls.requests()
                .security()
                .alterUsers(
                        call.context(),
                        AlterUsersRequest.newBuilder().addChanges(change).build())
                .thenApply(outcome -> Result.of(outcome.getError(), outcome.getErrorMessage())
                        .replacing(Errors.INVALID_REQUEST, Errors.UNACCEPTABLE_CREDENTIAL));
    }

    private void requirePassword(String name, ScramMechanism mechanism) {
        UserRecord user = calls.image().rows(SecurityTables.USERS).get(name);
        if (user == null
                || user.getVerifiersList().stream().noneMatch(verifier -> verifier.getMechanism() == mechanism)) {
            throw Errors.RESOURCE_NOT_FOUND.exception("the user has no password for this mechanism");
        }
    }

    private UserChange change(String user, AlterUserScramCredentialsRequestData request) {
        if (user.isEmpty()) {
            throw Errors.UNACCEPTABLE_CREDENTIAL.exception("the user name is empty");
        }
        List<ScramMechanism> removed = request.deletions().stream()
                .filter(deletion -> deletion.name().equals(user))
                .map(deletion -> mechanism(deletion.mechanism()))
                .toList();
        List<ScramVerifier> set = request.upsertions().stream()
                .filter(upsertion -> upsertion.name().equals(user))
                .map(ScramApis::verifier)
                .toList();
        long distinct = Stream.concat(removed.stream(), set.stream().map(ScramVerifier::getMechanism))
                .distinct()
                .count();
        if (distinct < removed.size() + set.size()) {
            // Kafka validates a user's first change before it finds the second.
            removed.stream().limit(1).forEach(first -> requirePassword(user, first));
            String problem = removed.isEmpty() ? ScramVerifiers.problem(set.get(0)) : null;
            throw problem == null
                    ? Errors.DUPLICATE_RESOURCE.exception("the request changes a credential more than once")
                    : Errors.UNACCEPTABLE_CREDENTIAL.exception(problem);
        }
        return UserChange.newBuilder()
                .setName(user)
                .addAllRemove(removed)
                .addAllSet(set)
                .build();
    }

    private static ScramVerifier verifier(ScramCredentialUpsertion credential) {
        ScramMechanism mechanism = mechanism(credential.mechanism());
        if (credential.saltedPassword().length == 0) {
            throw Errors.UNACCEPTABLE_CREDENTIAL.exception("the salted password is empty");
        }
        return ScramVerifiers.fromSaltedPassword(
                mechanism, credential.saltedPassword(), credential.salt(), credential.iterations());
    }

    private static ScramMechanism mechanism(byte type) {
        ScramMechanism mechanism = ScramMechanism.forNumber(type);
        if (mechanism == null || !ScramVerifiers.isKnown(mechanism)) {
            throw Errors.UNSUPPORTED_SASL_MECHANISM.exception("use SCRAM-SHA-256 or SCRAM-SHA-512");
        }
        return mechanism;
    }

    private static AlterUserScramCredentialsResponseData altered(Map<String, Result> results) {
        var response = new AlterUserScramCredentialsResponseData();
        results.forEach((user, result) -> response.results()
                .add(new AlterUserScramCredentialsResult()
                        .setUser(user)
                        .setErrorCode(result.code())
                        .setErrorMessage(result.message())));
        return response;
    }

    private static DescribeUserScramCredentialsResponseData described(List<String> names, DescribeUsersResponse found) {
        var response = new DescribeUserScramCredentialsResponseData();
        Set<String> missing = new TreeSet<>();
        Set<String> repeated = names.stream().filter(name -> !missing.add(name)).collect(Collectors.toSet());
        for (UserDescription user : found.getUsersList()) {
            missing.remove(user.getName());
            List<CredentialInfo> credentials = user.getCredentialsList().stream()
                    .map(info -> new CredentialInfo()
                            .setMechanism((byte) info.getMechanismValue())
                            .setIterations(info.getIterations()))
                    .toList();
            response.results()
                    .add(new DescribeUserScramCredentialsResult()
                            .setUser(user.getName())
                            .setCredentialInfos(credentials));
        }
        for (String user : missing) {
            response.results()
                    .add(new DescribeUserScramCredentialsResult()
                            .setUser(user)
                            .setErrorCode(Errors.RESOURCE_NOT_FOUND.code())
                            .setErrorMessage("the user has no password"));
        }
        response.results().stream()
                .filter(result -> repeated.contains(result.user()))
                .forEach(result -> result.setCredentialInfos(List.of())
                        .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                        .setErrorMessage("the request names the user more than once"));
        return response;
    }
}
