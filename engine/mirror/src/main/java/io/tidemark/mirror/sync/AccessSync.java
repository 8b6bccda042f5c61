// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Acl;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.Names;
import io.tidemark.wire.AccessCopies;
import io.tidemark.wire.Administrators;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the passwords, quotas and ACLs of the users that a link selects. A link takes over a user name only if that gives
 * the source nothing that belongs to the target, and it removes only what it carries.
 */
public final class AccessSync {
    /** The subject of the omissions that this class finds. */
    public static final String SUBJECT = "Access";

    private final MirrorLink link;
    private final MirrorAccess access;
    private final ClusterImage image;
    private final SourceAccess source;
    private final Set<ByteString> before;
    private final Administrators administrators;
    private final Map<String, UserRecord> passwords = new TreeMap<>();
    private final Map<QuotaEntity, Quota> sourceQuotas = new TreeMap<>();
    private final Map<QuotaEntity, Quota> localQuotas = new TreeMap<>();

    /** The local form of the source's ACLs, by user. */
    private final Map<String, List<Acl>> sourceAcls = new TreeMap<>();

    private final Set<Acl> sourceForEveryone = new HashSet<>();
    private final Set<String> followed = new TreeSet<>();

    /** The users with a password or grants of the target's own, unless the operator has let the link adopt them. */
    private final Set<String> local = new HashSet<>();

    private final Set<ByteString> after = new LinkedHashSet<>();
    private final Set<Acl> wantedAcls = new LinkedHashSet<>();
    private final List<Acl> obsoleteAcls = new ArrayList<>();
    private final List<UserRecord> changedUsers = new ArrayList<>();
    private final List<QuotaChange> changedQuotas = new ArrayList<>();
    private final List<Quota> replacedQuotas = new ArrayList<>();
    private final Map<String, Set<String>> omitted = new LinkedHashMap<>();

    /**
     * Compares a source with the target's image. Throws {@link LinkException} if there is too much to copy.
     *
     * @param configured the users that the target's settings make administrators
     * @param isMirrored whether the link already makes a local ACL follow the source, as one of a mirrored topic or group
     */
    public AccessSync(
            ClusterImage image,
            MirrorLink link,
            SourceAccess source,
            Set<String> configured,
            Predicate<Acl> isMirrored) {
        this.link = link;
        this.access = link.getSpec().getAccess();
        this.image = image;
        this.source = source;
        this.before = new HashSet<>(link.getCarriedList());
        read();
        this.administrators = Administrators.of(configured, localAcls());
        chooseUsers(isMirrored);
        comparePasswords();
        compareQuotas();
        compareAcls();
        requireRoom(during().size());
    }

    /** Whether a link with these settings copies any of it. */
    public static boolean isEnabled(MirrorAccess access) {
        return access.getPasswords() || access.getQuotas() || access.getDefaultQuotas() || access.getAcls();
    }

    private void read() {
        for (UserRecord user : Objects.requireNonNullElse(source.users(), List.<UserRecord>of())) {
            passwords.put(user.getName(), user);
        }
        for (Quota quota : source.quotas()) {
            if (AccessCopies.isValid(quota)) {
                sourceQuotas.put(QuotaEntity.of(quota), quota);
            }
        }
        localQuotas.putAll(PromotedAccess.quotas(image));
        AclScope scope = new AclScope(link, source.acls());
        int count = 0;
        for (Acl acl : access.getAcls() ? source.acls() : List.<Acl>of()) {
            for (Acl copy : scope.localize(acl)) {
                requireRoom(++count / 2);
                sourceAcls
                        .computeIfAbsent(Administrators.userOf(copy), user -> new ArrayList<>())
                        .add(copy);
            }
        }
    }

    private void chooseUsers(Predicate<Acl> isMirrored) {
        Set<String> ofSource = new TreeSet<>(passwords.keySet());
        source.acls().stream()
                .filter(acl -> Acls.problem(acl) == null)
                .forEach(acl -> ofSource.add(Administrators.userOf(acl)));
        sourceQuotas.keySet().forEach(entity -> ofSource.add(userOf(entity)));
        Set<String> names = new TreeSet<>(ofSource);
        names.addAll(image.rows(SecurityTables.USERS).keySet());
        localQuotas.keySet().forEach(entity -> names.add(userOf(entity)));
        Map<String, List<Acl>> localAcls = localAcls().stream().collect(Collectors.groupingBy(Administrators::userOf));
        names.addAll(localAcls.keySet());
        NameFilter filter = new NameFilter(access.getUsersList());
        List<Acl> forEveryone = sourceAcls.computeIfAbsent(Acls.WILDCARD, user -> new ArrayList<>());
        sourceForEveryone.addAll(forEveryone);
        forEveryone.removeIf(isMirrored.or(this::hasLocally));
        int repeated = 0;
        for (String user : names) {
            ByteString key = Carried.key(user);
            boolean isCarried = before.contains(key);
            if (user.isEmpty()
                    || user.equals(Acls.WILDCARD)
                    || !(isCarried || ofSource.contains(user))
                    || !filter.selects(user)
                    || source.returning().contains(key)) {
                continue;
            }
            repeated += forEveryone.size();
            requireRoom(repeated);
            if (!access.getAdoptedUsersList().contains(user)
                    && isLocal(user, localAcls.getOrDefault(user, List.of()), isMirrored)) {
                local.add(user);
            }
            if (administrators.includes(user)) {
                omit("these users administer this cluster, so nothing of theirs is copied", user);
            } else if (user.equals("ANONYMOUS") && !access.getAdoptedUsersList().contains(user)) {
                omit("access without a login is copied only with --adopt-user", user);
            } else if (isCarried || !local.contains(user)) {
                followed.add(user);
                if (ofSource.contains(user)) {
                    after.add(key);
                }
            } else {
                omit(
                        "these users have their own password or grants here, so nothing of theirs is copied without --adopt-user",
                        user);
            }
        }
    }

    /** Whether copying could lock out a user of the target, or give the source that user's access. */
    private boolean isLocal(String user, List<Acl> acls, Predicate<Acl> isMirrored) {
        UserRecord password = SecurityTables.user(image, user);
        if (password != null && source.users() != null && !password.equals(passwords.get(user))) {
            return true;
        }
        Set<Acl> copies = new HashSet<>(aclsFor(user));
        return acls.stream()
                .anyMatch(acl -> AclScope.grants(acl)
                        && !copies.contains(acl)
                        && !isMirrored.test(acl)
                        && !before.contains(Carried.key(acl)));
    }

    /** An ACL for every user is repeated for each one that is followed, so that it never applies to the target's own users. */
    private List<Acl> aclsFor(String user) {
        List<Acl> acls = new ArrayList<>(sourceAcls.getOrDefault(user, List.of()));
        for (Acl acl : sourceAcls.getOrDefault(Acls.WILDCARD, List.of())) {
            acls.add(acl.toBuilder()
                    .setPrincipal(SecurityNames.USER_PREFIX + user)
                    .build());
        }
        return acls;
    }

    private void comparePasswords() {
        if (source.users() == null) {
            if (access.getPasswords()) {
                omit(
                        "no passwords are copied, because this source cannot export them",
                        link.getSpec().getSource());
            }
            return;
        }
        for (String user : followed) {
            UserRecord wanted = passwords.get(user);
            UserRecord present = SecurityTables.user(image, user);
            ByteString key = Carried.passwordKey(user);
            boolean isCarried = before.contains(key);
            if (wanted == null) {
                if (isCarried && present != null) {
                    changedUsers.add(UserRecord.newBuilder().setName(user).build());
                }
                continue;
            }
            if (wanted.getVerifiersCount() == 0) {
                omit("these users administer the source, which does not export their passwords", user);
            } else if (!AccessCopies.isValid(wanted)) {
                omit("the passwords of these users cannot be stored", user);
            } else if (!isCarried && local.contains(user)) {
                omit(
                        "these users have their own password or grants here, so their passwords are not copied without --adopt-user",
                        user);
            } else {
                isCarried = true;
                if (!wanted.equals(present)) {
                    changedUsers.add(wanted);
                }
            }
            if (isCarried) {
                after.add(key);
            }
        }
    }

    private void compareQuotas() {
        Set<QuotaEntity> entities = new TreeSet<>(sourceQuotas.keySet());
        entities.addAll(localQuotas.keySet());
        for (QuotaEntity entity : entities) {
            ByteString key = Carried.key(entity);
            boolean isSelected = userOf(entity).isEmpty()
                    ? access.getDefaultQuotas() && !source.returning().contains(key)
                    : access.getQuotas() && followed.contains(userOf(entity));
            Quota wanted = sourceQuotas.get(entity);
            Quota present = localQuotas.get(entity);
            if (!isSelected || (wanted == null && !before.contains(key))) {
                continue;
            }
            if (wanted == null) {
                changedQuotas.add(AccessCopies.replacement(entity.newQuota().build()));
                Stream.ofNullable(present).forEach(replacedQuotas::add);
            } else if (present == null
                    || before.contains(key)
                    || access.getAdoptedUsersList().contains(userOf(entity))) {
                after.add(key);
                if (!wanted.equals(present)) {
                    changedQuotas.add(AccessCopies.replacement(wanted));
                    Stream.ofNullable(present).forEach(replacedQuotas::add);
                }
            } else if (!wanted.equals(present)) {
                omit("this cluster keeps its own quotas for", entity.toString());
            }
        }
    }

    private void compareAcls() {
        if (!access.getAcls()) {
            return;
        }
        for (String user : followed) {
            if (after.contains(Carried.key(user))) {
                wantedAcls.addAll(aclsFor(user));
                requireRoom(wantedAcls.size());
            }
        }
        for (Acl acl : wantedAcls) {
            ByteString key = Carried.key(acl);
            // A denial of the target stays its own, or the source could lift it by adding and removing the same one.
            if (AclScope.grants(acl) || before.contains(key) || !hasLocally(acl)) {
                after.add(key);
            }
        }
        localAcls().stream()
                .filter(acl -> followed.contains(Administrators.userOf(acl))
                        && !wantedAcls.contains(acl)
                        && before.contains(Carried.key(acl)))
                .forEach(obsoleteAcls::add);
        if (link.getReversesVersion() > 0) {
            revokeOriginals();
        }
    }

    private void revokeOriginals() {
        var originals = new OriginalAcls(link, localAcls(), before, wantedAcls);
        for (Acl acl : localAcls()) {
            String owner = Administrators.userOf(acl);
            boolean isForEveryone = owner.equals(Acls.WILDCARD);
            if (isForEveryone
                    ? sourceForEveryone.contains(acl)
                    : !followed.contains(owner) || wantedAcls.contains(acl)) {
                continue;
            }
            for (String user : isForEveryone ? followed : List.of(owner)) {
                List<ByteString> revoked = originals.revokedCopies(acl, user);
                if (!revoked.isEmpty() && originals.mayRemove(acl)) {
                    obsoleteAcls.add(acl);
                } else if (!revoked.isEmpty()) {
                    // The keys keep the revocation known until the operator has dealt with the original.
                    after.addAll(revoked);
                    after.add(Carried.key(user));
                    omit(
                            "the source has revoked copies of these ACLs, which also apply beyond this mirror; remove or narrow them here",
                            Acls.describe(acl));
                }
            }
        }
    }

    private Collection<Acl> localAcls() {
        return image.rows(SecurityTables.ACLS).values();
    }

    private boolean hasLocally(Acl acl) {
        return image.rows(SecurityTables.ACLS).containsKey(new SecurityTables.AclKey(acl));
    }

    private static String userOf(QuotaEntity entity) {
        return Objects.requireNonNullElse(entity.user(), "");
    }

    private static void requireRoom(int count) {
        Links.require(
                count <= Carried.KEYS_MAX,
                "a mirror copies at most " + Carried.KEYS_MAX
                        + " user names, passwords, quotas and ACLs together; select fewer with --user");
    }

    private void omit(String reason, String name) {
        omitted.computeIfAbsent(reason, absent -> new LinkedHashSet<>()).add(name);
    }

    /** The keys that the link must store before any change, so that a copy is never mistaken for the target's own. */
    public Set<ByteString> during() {
        Set<ByteString> keys = new LinkedHashSet<>(link.getCarriedList());
        keys.addAll(after);
        return keys;
    }

    /** The keys that remain once every change is made. */
    public Set<ByteString> after() {
        return after;
    }

    /** Adds the ACLs to a comparison, before it follows any resource. */
    public void addTo(AclSync acls) {
        acls.carry(wantedAcls, obsoleteAcls);
    }

    /** The users whose verifiers differ. One without any is deleted. */
    public List<UserRecord> changedUsers() {
        return changedUsers;
    }

    public List<QuotaChange> changedQuotas() {
        return changedQuotas;
    }

    /** The local quotas that those changes replace or remove. */
    List<Quota> replacedQuotas() {
        return replacedQuotas;
    }

    /** The selected users whose password only this cluster has, and that a reversed link would copy. */
    List<String> localOnlyUsers() {
        return selectedLocalUsers()
                .map(UserRecord::getName)
                .filter(user -> !passwords.containsKey(user))
                .toList();
    }

    /** This cluster's passwords that a reversed link would select. */
    Stream<UserRecord> selectedLocalUsers() {
        Predicate<String> isSelected = isSelected();
        return image.rows(SecurityTables.USERS).values().stream()
                .filter(user -> source.users() != null && isSelected.test(user.getName()));
    }

    /** This cluster's quotas that a reversed link would select. */
    Stream<Quota> selectedLocalQuotas() {
        Predicate<String> isSelected = isSelected();
        return localQuotas.values().stream().filter(quota -> {
            String user = userOf(QuotaEntity.of(quota));
            return user.isEmpty() ? access.getDefaultQuotas() : access.getQuotas() && isSelected.test(user);
        });
    }

    private Predicate<String> isSelected() {
        NameFilter filter = new NameFilter(access.getUsersList());
        return user -> filter.selects(user) && !administrators.includes(user);
    }

    SourceAccess source() {
        return source;
    }

    /** What the link selects and does not copy, with the reason. */
    public List<MirrorProblem> omissions() {
        return omitted.entrySet().stream()
                .map(each -> Omissions.entry(SUBJECT, each.getKey() + ": " + Names.brief(each.getValue())))
                .toList();
    }
}
