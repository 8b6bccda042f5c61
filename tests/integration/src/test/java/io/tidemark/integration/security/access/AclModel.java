// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A user's ACLs, and what the manual says that they allow. It shares no code with the node's authorizer. */
record AclModel(List<Entry> entries) {
    private static final List<String> TOPIC =
            List.of("READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "ALTER_CONFIGS", "DESCRIBE_CONFIGS");
    private static final List<String> GROUP = List.of("READ", "DESCRIBE", "DELETE");
    private static final List<String> CLUSTER =
            List.of("CREATE", "ALTER", "DESCRIBE", "ALTER_CONFIGS", "DESCRIBE_CONFIGS");
    private static final Pattern COPY = Pattern.compile("(.+)\\.(replaced-\\p{XDigit}{8}|diverged\\.\\d+)");
    private static final String DRILL = "restore-drill.";

    /** A name that ends in {@code *} is a prefix; {@code *} alone is the wildcard. */
    record Entry(boolean allow, String type, String operation, String name) {
        boolean matches(String resource) {
            return name.endsWith("*")
                    ? resource.startsWith(name.substring(0, name.length() - 1))
                    : resource.equals(name);
        }

        Acl toAcl(String user) {
            boolean prefix = name.length() > 1 && name.endsWith("*");
            return Acls.allow(
                            "User:" + user,
                            AclOperation.valueOf("ACL_OPERATION_" + operation),
                            AclResourceType.valueOf("ACL_RESOURCE_TYPE_" + type),
                            prefix ? name.substring(0, name.length() - 1) : name)
                    .toBuilder()
                    .setPatternType(
                            prefix ? AclPatternType.ACL_PATTERN_TYPE_PREFIXED : AclPatternType.ACL_PATTERN_TYPE_LITERAL)
                    .setPermissionType(
                            allow
                                    ? AclPermissionType.ACL_PERMISSION_TYPE_ALLOW
                                    : AclPermissionType.ACL_PERMISSION_TYPE_DENY)
                    .build();
        }
    }

    static AclModel everything() {
        return new AclModel(List.of(
                new Entry(true, "TOPIC", "ALL", "*"),
                new Entry(true, "GROUP", "ALL", "*"),
                new Entry(true, "CLUSTER", "ALL", Acls.CLUSTER_NAME)));
    }

    /** Most topics lack the same permission, or each name gets nothing, a few or all but a few. A hole shows only if the indirect way is open. */
    static AclModel random(Random random, List<String> topics, List<String> groups) {
        List<Entry> entries = new ArrayList<>();
        if (random.nextBoolean()) {
            String missing = TOPIC.get(random.nextInt(TOPIC.size()));
            entries.add(new Entry(true, "TOPIC", "ALL", "*"));
            topics.stream()
                    .filter(name -> random.nextInt(3) > 0)
                    .forEach(name -> entries.add(new Entry(false, "TOPIC", missing, name)));
        } else {
            topics.forEach(name -> addRandom(entries, random, "TOPIC", TOPIC, name));
        }
        groups.forEach(name -> addRandom(entries, random, "GROUP", GROUP, name));
        if (random.nextInt(3) == 0) {
            entries.add(new Entry(true, "TOPIC", TOPIC.get(random.nextInt(TOPIC.size())), "*"));
        }
        CLUSTER.stream()
                .filter(operation -> random.nextInt(6) == 0)
                .forEach(operation -> entries.add(new Entry(true, "CLUSTER", operation, Acls.CLUSTER_NAME)));
        return new AclModel(entries);
    }

    private static void addRandom(
            List<Entry> entries, Random random, String type, List<String> operations, String name) {
        String pattern = random.nextInt(4) == 0 ? name + "*" : name;
        int shape = random.nextInt(5);
        if (shape >= 2) {
            entries.add(new Entry(true, type, "ALL", pattern));
        }
        operations.stream()
                .filter(operation -> shape > 0 && random.nextInt(shape == 1 ? 2 : 5) == 0)
                .forEach(operation -> entries.add(new Entry(shape == 1, type, operation, pattern)));
    }

    boolean cluster(String operation) {
        return permits("CLUSTER", operation, Acls.CLUSTER_NAME);
    }

    boolean group(String operation, String name) {
        return permits("GROUP", operation, name);
    }

    boolean topic(String operation, String name) {
        if (operation.equals("CREATE") && cluster("CREATE")) {
            return true;
        }
        Matcher copy = COPY.matcher(name);
        boolean original = name.startsWith(DRILL)
                ? !List.of("READ", "DESCRIBE").contains(operation) || topic(operation, name.substring(DRILL.length()))
                : !copy.matches() || topic(operation, copy.group(1));
        return original && permits("TOPIC", operation, name);
    }

    private boolean permits(String type, String operation, String name) {
        List<String> implying =
                switch (operation) {
                    case "DESCRIBE" -> List.of("READ", "WRITE", "DELETE", "ALTER");
                    case "DESCRIBE_CONFIGS" -> List.of("ALTER_CONFIGS");
                    default -> List.of();
                };
        boolean allowed = false;
        for (Entry entry : entries) {
            if (entry.type.equals(type) && entry.matches(name)) {
                boolean direct = entry.operation.equals(operation) || entry.operation.equals("ALL");
                if (direct && !entry.allow) {
                    return false;
                }
                allowed |= entry.allow && (direct || implying.contains(entry.operation));
            }
        }
        return allowed;
    }

    @Override
    public String toString() {
        return entries.stream()
                .map(entry ->
                        (entry.allow ? "allow " : "deny ") + entry.operation + " on " + entry.type + " " + entry.name)
                .collect(Collectors.joining("\n"));
    }
}
