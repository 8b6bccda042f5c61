// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.acl;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One principal's ACLs on one kind of resource. A check takes a hash look-up and a tree search. Immutable. */
final class NameRules {
    static final NameRules NONE = new NameRules(List.of());

    private final Map<String, Grant> literals = new HashMap<>(2);
    private final NavigableMap<String, Prefix> prefixes = new TreeMap<>();

    /** {@code shorter} is the longest other prefix that this one starts with. The wildcard is the empty prefix. */
    private record Prefix(
            String text, Grant grant, @Nullable Prefix shorter) {}

    NameRules(List<Acl> acls) {
        SortedMap<String, Grant> byPrefix = new TreeMap<>();
        for (Acl acl : acls) {
            String name = acl.getResourceName();
            if (acl.getPatternType() == AclPatternType.ACL_PATTERN_TYPE_PREFIXED) {
                byPrefix.computeIfAbsent(name, absent -> new Grant()).add(acl);
            } else if (name.equals(Acls.WILDCARD)) {
                byPrefix.computeIfAbsent("", absent -> new Grant()).add(acl);
            } else {
                literals.computeIfAbsent(name, absent -> new Grant()).add(acl);
            }
        }
        byPrefix.forEach((text, grant) -> prefixes.put(text, new Prefix(text, grant, longestPrefixOf(text))));
    }

    /** The combined {@link Grant} of every ACL that applies to the name. */
    int mask(String name, RequestContext caller) {
        Grant literal = literals.get(name);
        return (literal == null ? 0 : literal.mask(caller)) | prefixMask(name, caller);
    }

    /** As {@link #mask}, for all names that start with the text. */
    int prefixMask(String text, RequestContext caller) {
        int mask = 0;
        for (Prefix prefix = longestPrefixOf(text); prefix != null; prefix = prefix.shorter()) {
            mask |= prefix.grant().mask(caller);
        }
        return mask;
    }

    /** The denials of every name and prefix that starts with the text. It searches all rules. */
    int denialsBelow(String text, RequestContext caller) {
        return Stream.concat(
                        literals.entrySet().stream()
                                .filter(literal -> literal.getKey().startsWith(text))
                                .map(Map.Entry::getValue),
                        prefixes.values().stream()
                                .filter(prefix -> prefix.text().startsWith(text))
                                .map(Prefix::grant))
                .mapToInt(grant -> Grant.denials(grant.mask(caller)))
                .reduce(0, (a, b) -> a | b);
    }

    /** Whether these rules and the others together permit the operation on one of the names or prefixes listed here. */
    boolean permitsAny(AclOperation operation, NameRules others, RequestContext caller) {
        return prefixes.keySet().stream()
                        .anyMatch(text ->
                                Grant.permits(prefixMask(text, caller) | others.prefixMask(text, caller), operation))
                || literals.keySet().stream()
                        .anyMatch(name -> Grant.permits(mask(name, caller) | others.mask(name, caller), operation));
    }

    /** Every listed prefix of a name is also a prefix of the last entry that does not sort after the name. */
    private @Nullable Prefix longestPrefixOf(String name) {
        Map.Entry<String, Prefix> floor = prefixes.floorEntry(name);
        Prefix candidate = floor == null ? null : floor.getValue();
        while (candidate != null && !name.startsWith(candidate.text())) {
            candidate = candidate.shorter();
        }
        return candidate;
    }
}
