// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.v1.MirrorAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What a link copies of its source's users. */
final class AccessOptions {
    @Option(
            names = "--sync-users",
            description =
                    "Copy the users' password verifiers, with their changes and deletions. Administrators are never copied or changed.")
    private boolean passwords;

    @Option(names = "--sync-quotas", description = "Copy the quotas that name the users.")
    private boolean quotas;

    @Option(
            names = "--sync-default-quotas",
            description = "Copy the quotas that name no user. They also limit this cluster's own users.")
    private boolean defaultQuotas;

    @Option(
            names = "--sync-all-acls",
            description =
                    "Copy the users' ACLs of every resource and pattern type, except the grants that administer the cluster. Without --acl-prefix they also cover this cluster's own topics.")
    private boolean acls;

    @Option(
            names = "--user",
            paramLabel = "REGEX",
            description = "Users whose passwords, quotas and ACLs to copy; may be repeated. Default: all.")
    private List<String> users = new ArrayList<>();

    @Option(
            names = "--acl-prefix",
            paramLabel = "TEXT",
            description =
                    "Narrow --sync-all-acls to the topics, groups and transactional ids with this prefix; may be repeated.")
    private List<String> aclPrefixes = new ArrayList<>();

    @Option(
            names = "--adopt-user",
            paramLabel = "NAME",
            description =
                    "Let the source control this user although it has its own password or grants here; may be repeated.")
    private List<String> adoptedUsers = new ArrayList<>();

    /** Nothing if no option was given. */
    Optional<MirrorAccess> toAccess() {
        return Optional.of(MirrorAccess.newBuilder()
                        .setPasswords(passwords)
                        .setQuotas(quotas)
                        .setDefaultQuotas(defaultQuotas)
                        .setAcls(acls)
                        .addAllUsers(users)
                        .addAllAclPrefixes(aclPrefixes)
                        .addAllAdoptedUsers(adoptedUsers)
                        .build())
                .filter(access -> !access.equals(MirrorAccess.getDefaultInstance()));
    }

    /** A link's stored settings, as JSON. */
    record Settings(
            boolean passwords,
            boolean quotas,
            boolean defaultQuotas,
            boolean allAcls,
            List<String> userPatterns,
            List<String> aclPrefixes,
            List<String> adoptedUsers) {
        static Settings of(MirrorAccess access) {
            return new Settings(
                    access.getPasswords(),
                    access.getQuotas(),
                    access.getDefaultQuotas(),
                    access.getAcls(),
                    List.copyOf(access.getUsersList()),
                    List.copyOf(access.getAclPrefixesList()),
                    List.copyOf(access.getAdoptedUsersList()));
        }

        /** The options that would set them; empty if the link copies nothing of users. */
        String asOptions() {
            return Stream.of(
                            Stream.of(
                                    passwords ? "--sync-users" : "",
                                    quotas ? "--sync-quotas" : "",
                                    defaultQuotas ? "--sync-default-quotas" : "",
                                    allAcls ? "--sync-all-acls" : ""),
                            userPatterns.stream().map(each -> "--user " + each),
                            aclPrefixes.stream().map(each -> "--acl-prefix " + each),
                            adoptedUsers.stream().map(each -> "--adopt-user " + each))
                    .flatMap(options -> options)
                    .filter(option -> !option.isEmpty())
                    .collect(Collectors.joining(" "));
        }
    }
}
