// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.security.audit.AuditFiles;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.AuthorizationMode;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The node's settings for ACLs and the audit log. */
public final class AccessKeys {
    public final Setting<Boolean> insecure;
    private final Setting<String> mode;
    private final Setting<Optional<Set<Principal>>> superUsers;
    private final Setting<Optional<Set<Principal>>> exporters;
    private final Setting<Optional<Path>> auditDirectory;
    private final Setting<Long> auditFileBytes;
    private final Setting<Long> auditFileCount;

    AccessKeys(Settings all) {
        insecure = all.define(
                "insecure",
                "false",
                ValueType.BOOLEAN,
                "Whether the node may listen beyond loopback without requiring TLS, logins and ACLs. It turns no protection off.");
        mode = all.define(
                "authorizer.mode",
                "off",
                ValueType.oneOf("off", "audit", "enforce"),
                "enforce refuses requests that no ACL allows. audit logs and serves them, except changes of users and ACLs.");
        ValueType<Optional<Set<Principal>>> principals = ValueType.of(
                        "principals separated by semicolons, such as User:admin;User:ops", AccessKeys::parsePrincipals)
                .optional();
        superUsers = all.define(
                "super.users",
                "",
                principals,
                "Users that are exempt from ACLs. Required unless authorizer.mode is off.");
        exporters = all.define(
                "credential.export.users",
                "",
                principals,
                "Users that may export password verifiers, for a mirror or a backup, without Alter on the cluster.");
        auditDirectory = all.define(
                "audit.log.dir",
                "",
                ConfigType.DIRECTORY.optional(),
                "This node's own directory for the audit log. Defaults to audit under log.dirs, or to no log if authorizer.mode is off.");
        auditFileBytes = all.define(
                "audit.log.file.bytes",
                "8388608",
                ValueType.bytes(4_096, 1L << 40),
                "Size at which an audit file is rotated.");
        auditFileCount = all.define(
                "audit.log.file.count",
                "4",
                ValueType.number(2, 1_000),
                "Audit files to keep of each kind, including the current one.");
        all.hint("set authorizer.mode=enforce", "authorizer.class.name");
        all.hint(
                "requests without an ACL are denied; use authorizer.mode=audit while you add ACLs",
                "allow.everyone.if.no.acl.found");
    }

    private static Set<Principal> parsePrincipals(String text) {
        Set<Principal> principals = new HashSet<>();
        for (String entry : text.replaceFirst(";$", "").split(";", -1)) {
            String principal = entry.strip();
            if (SecurityNames.principalProblem(principal) != null || principal.matches("User:(\\*|.*[, ]User:.*)")) {
                throw new IllegalArgumentException(
                        "must be User:NAME entries separated by semicolons, without wildcards");
            }
            principals.add(Principal.user(principal.substring(SecurityNames.USER_PREFIX.length())));
        }
        return principals;
    }

    boolean isEnabled(NodeValues config) {
        return !config.get(mode).equals("off");
    }

    public AuthorizationMode mode(NodeValues config) {
        return AuthorizationMode.valueOf(
                "AUTHORIZATION_MODE_" + config.get(mode).toUpperCase(Locale.ROOT));
    }

    public Set<Principal> superUsers(NodeValues config) {
        return config.get(superUsers).orElse(Set.of());
    }

    public Set<Principal> exporters(NodeValues config) {
        return config.get(exporters).orElse(Set.of());
    }

    /** Empty if the node keeps no audit log. */
    public Optional<AuditFiles.Settings> audit(NodeValues config) {
        return config.get(auditDirectory)
                .or(() -> isEnabled(config) ? Optional.of(config.dataDirectory().resolve("audit")) : Optional.empty())
                .map(directory -> new AuditFiles.Settings(
                        directory, config.number(auditFileBytes), (int) config.number(auditFileCount)));
    }

    public void check(NodeValues config) throws InvalidConfig {
        if (isEnabled(config) && !ConfigKey.TLS.authenticatesNodes(config)) {
            throw new InvalidConfig(
                    "authorizer.mode=" + config.get(mode)
                            + " needs ssl.certificate.location and ssl.node.mode=require; otherwise any client can act as a node");
        }
        if (isEnabled(config) && superUsers(config).isEmpty()) {
            throw new InvalidConfig("authorizer.mode=" + config.get(mode)
                    + " needs super.users; otherwise nobody can create the first ACL");
        }
    }
}
