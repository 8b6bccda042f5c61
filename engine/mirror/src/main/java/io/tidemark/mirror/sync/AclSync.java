// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the ACLs of mirrored topics and groups. A source's wildcard and prefixed ACLs become literal ones, so a link
 * never grants access beyond what it copies. The target's own wildcard, prefixed and cluster ACLs are never changed.
 * A link that copies all ACLs of its users adds those with {@link #carry}.
 */
public final class AclSync {
    /** A cluster stores no more. */
    private static final int ADDITIONS_MAX = 20_000;

    private final Map<Scope, List<Acl>> source;
    private final Map<Scope, List<Acl>> target;
    private final Set<Acl> additions = new LinkedHashSet<>();
    private final Set<Acl> removals = new LinkedHashSet<>();
    private final Set<Acl> carried = new HashSet<>();
    private final Set<String> problems = new LinkedHashSet<>();

    private record Scope(AclResourceType type, AclPatternType pattern, String name) {}

    /** ACLs to add or to remove. */
    public record Step(boolean adds, List<Acl> acls) {}

    /** Starts with all ACLs of both clusters. */
    public AclSync(Collection<Acl> source, Collection<Acl> target) {
        this.source = index(source);
        this.target = index(target);
    }

    /** Makes the target have some ACLs as they are, and lose others unless a followed resource needs them. Call it first. */
    public void carry(Collection<Acl> wanted, Collection<Acl> obsolete) {
        Set<Acl> present = target.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        carried.addAll(wanted);
        wanted.stream().filter(acl -> !present.contains(acl)).forEach(additions::add);
        removals.addAll(obsolete);
    }

    /** Makes one resource's literal ACLs follow the source. Those of a resource that may be shared are only added. */
    public void follow(AclResourceType type, String sourceName, String localName, boolean isShared) {
        if (localName.equals(Acls.WILDCARD)) {
            // The literal ACLs of a group with this id would apply to every group.
            return;
        }
        Set<Acl> wanted = new LinkedHashSet<>();
        boolean lacksDenial = false;
        for (Acl acl : applying(source, type, sourceName)) {
            String problem = Acls.problem(literal(acl, localName));
            if (problem == null) {
                wanted.add(literal(acl, localName));
            } else {
                lacksDenial |= denies(acl);
                problems.add(Acls.describe(acl) + " is not copied"
                        + (denies(acl) ? ", nor are the grants that it limits: " : ": ") + problem);
            }
        }
        if (lacksDenial) {
            wanted.removeIf(acl -> !denies(acl));
        }
        if (!isShared) {
            lookUp(target, type, AclPatternType.ACL_PATTERN_TYPE_LITERAL, localName).stream()
                    .filter(acl -> !wanted.contains(acl) && !carried.contains(acl))
                    .forEach(removals::add);
        }
        wanted.forEach(removals::remove);
        applying(target, type, localName).stream()
                .filter(acl -> !removals.contains(acl))
                .forEach(acl -> wanted.remove(literal(acl, localName)));
        if (additions.size() + wanted.size() > ADDITIONS_MAX) {
            problems.add(
                    "there are too many ACLs to copy; add the source's wildcard and prefixed ACLs to this cluster");
        } else {
            additions.addAll(wanted);
        }
    }

    /** The changes, ordered so that no intermediate state allows what both the old and the new state deny. */
    public List<Step> steps() {
        return Stream.of(step(false, false), step(true, true), step(true, false), step(false, true))
                .filter(step -> !step.acls().isEmpty())
                .toList();
    }

    /** Why some ACLs are not copied. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    private Step step(boolean adds, boolean denials) {
        return new Step(
                adds,
                (adds ? additions : removals)
                        .stream().filter(acl -> denies(acl) == denials).toList());
    }

    private static List<Acl> applying(Map<Scope, List<Acl>> acls, AclResourceType type, String name) {
        List<Acl> found = new ArrayList<>(lookUp(acls, type, AclPatternType.ACL_PATTERN_TYPE_LITERAL, name));
        found.addAll(lookUp(acls, type, AclPatternType.ACL_PATTERN_TYPE_LITERAL, Acls.WILDCARD));
        for (int end = 1; end <= name.length(); end++) {
            found.addAll(lookUp(acls, type, AclPatternType.ACL_PATTERN_TYPE_PREFIXED, name.substring(0, end)));
        }
        return found;
    }

    private static List<Acl> lookUp(
            Map<Scope, List<Acl>> acls, AclResourceType type, AclPatternType pattern, String name) {
        return acls.getOrDefault(new Scope(type, pattern, name), List.of());
    }

    private static Map<Scope, List<Acl>> index(Collection<Acl> acls) {
        return acls.stream()
                .collect(Collectors.groupingBy(
                        acl -> new Scope(acl.getResourceType(), acl.getPatternType(), acl.getResourceName())));
    }

    private static Acl literal(Acl acl, String name) {
        return acl.toBuilder()
                .setPatternType(AclPatternType.ACL_PATTERN_TYPE_LITERAL)
                .setResourceName(name)
                .build();
    }

    private static boolean denies(Acl acl) {
        return acl.getPermissionType() != AclPermissionType.ACL_PERMISSION_TYPE_ALLOW;
    }
}
