// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALL;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALTER_CONFIGS;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_CREATE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_PREFIXED;
import static io.tidemark.v1.AclPermissionType.ACL_PERMISSION_TYPE_DENY;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID;
import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;
import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.control.Decision;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.Acls;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.Quota;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.AccessCopies;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class AccessSyncTest {
    private static final MirrorAccess EVERYTHING = MirrorAccess.newBuilder()
            .setPasswords(true)
            .setQuotas(true)
            .setAcls(true)
            .build();

    private final List<UserRecord> users = new ArrayList<>();
    private final List<Quota> quotas = new ArrayList<>();
    private final List<Acl> acls = new ArrayList<>();
    private final Set<ByteString> returning = new HashSet<>();
    private final MirrorLink.Builder link =
            MirrorLink.newBuilder().setSpec(MirrorSpec.newBuilder().setAccess(EVERYTHING));
    private ClusterImage image = new ClusterImage(
            1,
            "west",
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            0,
            FeatureLevel.LATEST,
            Tables.EMPTY);
    private boolean exports = true;
    private List<MirrorProblem> omissions = List.of();

    @Test
    void changesAndDeletionsFollowAndTheTargetsOwnUsersStay() {
        store(user("own", 9));
        users.add(user("alice", 1));
        quotas.add(quota("alice", 100));
        acls.addAll(List.of(
                prefixed(grant("alice", "shop.")), on(ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, grant("alice", "checkout"))));
        sync();
        assertThat(localUsers()).containsExactly(user("alice", 1), user("own", 9));
        assertThat(localAcls()).containsExactlyInAnyOrderElementsOf(acls);

        users.set(0, user("alice", 2));
        quotas.set(0, quota("alice", 200));
        sync();
        assertThat(localUsers()).contains(user("alice", 2));
        assertThat(localQuotas()).containsExactly(quota("alice", 200));

        List.of(users, quotas, acls).forEach(List::clear);
        sync();
        assertThat(localUsers()).containsExactly(user("own", 9));
        assertThat(localAcls()).isEmpty();
        assertThat(localQuotas()).isEmpty();
        assertThat(link.getCarriedList()).isEmpty();
    }

    @Test
    void noAdministratorIsChangedEvenIfAdoptedOrCarriedBefore() {
        link.getSpecBuilder().getAccessBuilder().addAdoptedUsers("root").addAdoptedUsers("ops");
        users.add(user("ops", 1));
        sync();
        Acl alter = cluster("ops", ACL_OPERATION_ALTER);
        store(alter);

        users.set(0, user("ops", 2));
        users.add(user("root", 3));
        quotas.add(quota("root", 1));
        acls.addAll(List.of(deny(alter), deny(cluster("*", ACL_OPERATION_ALL))));
        sync();

        assertThat(localUsers()).containsExactly(user("ops", 1));
        assertThat(localAcls()).containsExactly(alter);
        assertThat(localQuotas()).isEmpty();
        assertThat(omissions.toString()).contains("administer this cluster", "ops, root");
    }

    @Test
    void theSourceCannotTakeOverAUserOfTheTargetUnlessItIsAdopted() {
        store(user("own", 9));
        store(grant("certificate", "payroll"));
        users.addAll(List.of(user("certificate", 1), user("own", 1)));
        acls.add(deny(grant("own", "*")));
        sync();
        assertThat(localUsers()).containsExactly(user("own", 9));
        assertThat(localAcls()).containsExactly(grant("certificate", "payroll"));
        assertThat(omissions.toString()).contains("--adopt-user: certificate, own");

        link.getSpecBuilder().getAccessBuilder().addAdoptedUsers("own");
        sync();
        assertThat(localUsers()).containsExactly(user("own", 1));
    }

    @Test
    void aCarriedNameGetsNoPasswordOnceTheTargetHasGivenItAGrantOrOne() {
        acls.addAll(List.of(grant("a", "orders"), grant("b", "orders")));
        sync();
        store(grant("a", "payroll"));
        store(user("b", 9));
        sync();
        users.addAll(List.of(user("a", 1), user("b", 1)));
        sync();

        assertThat(localUsers()).containsExactly(user("b", 9));
    }

    @Test
    void aclsAreNarrowedToTheChosenUsersAndPrefixesAndNeverAdministerTheCluster() {
        link.getSpecBuilder()
                .setPrefix("east.")
                .getAccessBuilder()
                .addUsers("shop-.*")
                .addAclPrefixes("shop.");
        acls.addAll(List.of(
                grant("shop-a", "*"),
                grant("shop-a", "payroll"),
                grant("other", "shop.orders"),
                deny(grant("*", "shop.secret")),
                on(ACL_RESOURCE_TYPE_GROUP, prefixed(grant("shop-a", "sh")))));
        Stream.of(
                        ACL_OPERATION_ALL,
                        ACL_OPERATION_ALTER,
                        ACL_OPERATION_ALTER_CONFIGS,
                        ACL_OPERATION_CREATE,
                        ACL_OPERATION_DESCRIBE)
                .forEach(operation -> acls.add(cluster("shop-a", operation)));
        sync();

        assertThat(localAcls())
                .containsExactlyInAnyOrder(
                        prefixed(grant("shop-a", "east.shop.")),
                        prefixed(grant("shop-a", "east.shop.")).toBuilder()
                                .setOperation(ACL_OPERATION_CREATE)
                                .build(),
                        deny(grant("shop-a", "east.shop.secret")),
                        on(ACL_RESOURCE_TYPE_GROUP, prefixed(grant("shop-a", "shop."))),
                        cluster("shop-a", ACL_OPERATION_DESCRIBE));
    }

    @Test
    void aDeniedCreateOnTheClusterDoesNotBecomeAGrantOnTopics() {
        link.getSpecBuilder().getAccessBuilder().addAclPrefixes("shop.");
        acls.addAll(List.of(cluster("*", ACL_OPERATION_CREATE), deny(cluster("a", ACL_OPERATION_CREATE))));
        sync();

        assertThat(localAcls()).containsExactly(deny(cluster("a", ACL_OPERATION_CREATE)));
    }

    @Test
    void aReversedLinkStripsItsPrefixWithoutMakingAWildcardOfALiteralName() {
        link.setSourcePrefix("east.");
        acls.addAll(List.of(grant("a", "east.orders"), grant("a", "east.*"), grant("a", "east."), grant("a", "own")));
        sync();

        assertThat(localAcls()).containsExactly(grant("a", "orders"));
    }

    @Test
    void theSourceCannotLiftADenialOrAQuotaOfTheTarget() {
        Acl denial = deny(grant("alice", "payroll"));
        store(denial);
        apply(new SecurityCommands.AlterClientQuotas(List.of(AccessCopies.replacement(quota("alice", 5)))));
        users.add(user("alice", 1));
        acls.add(denial);
        quotas.add(quota("alice", 5));
        sync();
        acls.clear();
        quotas.set(0, quota("alice", 1_000));
        sync();

        assertThat(localAcls()).containsExactly(denial);
        assertThat(localQuotas()).containsExactly(quota("alice", 5));
    }

    @Test
    void aDenialThatCannotBeStoredHoldsBackTheGrantsThatItLimits() {
        acls.addAll(List.of(
                prefixed(grant("a", "shop.")),
                grant("a", "other"),
                deny(grant("a", "shop.secret")).toBuilder()
                        .setPrincipal("Group:interns")
                        .build()));
        sync();

        assertThat(localAcls()).containsExactly(grant("a", "other"));
    }

    @Test
    void defaultQuotasAndAnonymousAccessNeedTheirOwnOptions() {
        quotas.add(quota("", 1));
        acls.add(grant("ANONYMOUS", "orders"));
        sync();
        assertThat(localQuotas()).isEmpty();
        assertThat(localAcls()).isEmpty();

        link.getSpecBuilder().getAccessBuilder().setDefaultQuotas(true).addAdoptedUsers("ANONYMOUS");
        sync();
        assertThat(localQuotas()).isEqualTo(quotas);
        assertThat(localAcls()).isEqualTo(acls);
    }

    @Test
    void aWithheldOrInvalidPasswordDeletesNothingAndStopsNoOther() {
        users.addAll(List.of(user("a", 1), user("b", 1)));
        sync();
        users.set(0, UserRecord.newBuilder().setName("a").build());
        users.set(
                1,
                user("b", 2).toBuilder()
                        .addVerifiers(ScramVerifier.getDefaultInstance())
                        .build());
        users.add(user("c", 1));
        quotas.add(quota("c", -1));
        sync();

        assertThat(localUsers()).containsExactly(user("a", 1), user("b", 1), user("c", 1));
        assertThat(omissions).hasSize(2);
    }

    @Test
    void theVerifierThatWasSetLastStaysFirst() {
        users.add(user("a", 1).toBuilder()
                .addVerifiers(0, verifier(SCRAM_MECHANISM_SHA_512, 2))
                .build());
        sync();

        assertThat(localUsers()).containsExactlyElementsOf(users);
    }

    @Test
    void aSourceWithoutAnExportIsNamedAndItsAclsReachUsersThatWereCreatedHere() {
        exports = false;
        store(user("alice", 9));
        acls.add(grant("alice", "orders"));
        sync();

        assertThat(localUsers()).containsExactly(user("alice", 9));
        assertThat(localAcls()).isEqualTo(acls);
        assertThat(omissions.toString()).contains("no passwords are copied");
    }

    @Test
    void aUserThatTheSourceCopiesFromHereIsNotCopiedBack() {
        store(user("alice", 1));
        returning.add(Carried.key("alice"));
        users.add(user("alice", 1));
        sync();
        store(user("alice", 2));
        sync();

        assertThat(localUsers()).containsExactly(user("alice", 2));
    }

    @Test
    void theAclsOfAMirroredTopicSurviveTheRemovalOfAPatternThatCoveredThem() {
        link.getSpecBuilder().setSyncAcls(true).getAccessBuilder().addAclPrefixes("ord");
        acls.addAll(List.of(deny(prefixed(grant("a", "ord"))), grant("b", "orders")));
        sync();
        acls.set(0, deny(grant("a", "orders")));
        sync();

        assertThat(localAcls()).contains(deny(grant("a", "orders"))).doesNotContain(deny(prefixed(grant("a", "ord"))));
    }

    @Test
    void anAclForEveryUserOnAMirroredTopicSettlesInOnePass() {
        link.getSpecBuilder().setSyncAcls(true);
        acls.addAll(List.of(grant("*", "orders"), grant("a", "other")));
        sync();
        assertThat(localAcls()).containsExactlyInAnyOrderElementsOf(acls);
    }

    @Test
    void aFailbackRevokesTheOriginalOfARenamedAcl() {
        link.getSpecBuilder().setPrefix("east.");
        Acl kept = grant("a", "stock");
        acls.addAll(List.of(grant("a", "orders"), deny(prefixed(grant("a", "pay"))), grant("b", "*"), kept));
        reverseAfter(standby -> standby.retainAll(List.of(grant("a", "east.stock"))));
        assertThat(localAcls()).containsExactly(kept);
        assertThat(omissions).isEmpty();
    }

    @Test
    void aFailbackRevokesTheOriginalOfANarrowedGrantAndKeepsItsOtherCopies() {
        link.getSpecBuilder().getAccessBuilder().addAclPrefixes("shop.").addAclPrefixes("web.");
        acls.addAll(List.of(grant("a", "*"), grant("a", "payroll"), grant("b", "*")));
        reverseAfter(standby -> standby.remove(prefixed(grant("a", "shop."))));
        assertThat(localAcls())
                .contains(prefixed(grant("a", "web.")), grant("a", "payroll"), grant("b", "*"))
                .doesNotContain(grant("a", "*"), prefixed(grant("a", "shop.")));

        acls.remove(prefixed(grant("b", "web.")));
        sync();
        assertThat(localAcls()).as("after the failback").doesNotContain(grant("b", "*"));
    }

    @Test
    void aFailbackNamesAnOriginalWhoseRemovalWouldReachBeyondTheLink() {
        link.getSpecBuilder().getAccessBuilder().addAclPrefixes("shop.");
        Acl forEveryone = grant("*", "shop.orders");
        Acl wideDenial = deny(prefixed(grant("a", "sh")));
        acls.addAll(List.of(forEveryone, wideDenial, grant("b", "shop.stock")));
        reverseAfter(standby -> standby.removeIf(acl -> acl.getPrincipal().equals("User:a")));
        sync();
        assertThat(localAcls()).contains(forEveryone, wideDenial);
        assertThat(omissions.get(0).getMessage()).contains(Acls.describe(forEveryone), Acls.describe(wideDenial));

        apply(new SecurityCommands.AlterAcls(List.of(), List.of(forEveryone, wideDenial)));
        sync();
        assertThat(omissions).isEmpty();
        assertThat(localAcls()).contains(grant("b", "shop.orders"));
    }

    @Test
    void aLinkThatIsNotReversedKeepsTheTargetsWiderGrant() {
        link.getSpecBuilder().getAccessBuilder().addAclPrefixes("shop.").addAdoptedUsers("a");
        store(grant("a", "*"));
        acls.add(grant("a", "*"));
        sync();
        acls.clear();
        sync();
        assertThat(localAcls()).containsExactly(grant("a", "*"));
    }

    /** Copies the ACLs, changes them on the standby, and exchanges the roles of the two clusters. */
    private void reverseAfter(Consumer<List<Acl>> change) {
        sync();
        List<Acl> copies = localAcls();
        apply(new SecurityCommands.AlterAcls(List.of(), copies));
        acls.forEach(this::store);
        acls.clear();
        acls.addAll(copies);
        change.accept(acls);
        link.setSourcePrefix(link.getSpec().getPrefix()).setReversesVersion(1);
        link.getSpecBuilder().clearPrefix();
        sync();
    }

    @Test
    void tooMuchToCopyIsRefused() {
        IntStream.range(0, 150)
                .forEach(number -> acls.addAll(List.of(grant("*", "t" + number), grant("u" + number, "own"))));

        assertThatThrownBy(this::sync).hasMessageContaining("at most 20000");
    }

    /** Applies one comparison, and checks that the next finds nothing to do. */
    private void sync() {
        AccessSync sync = compare();
        steps(sync)
                .forEach(step -> apply(new SecurityCommands.AlterAcls(
                        step.adds() ? step.acls() : List.of(), step.adds() ? List.of() : step.acls())));
        apply(new SecurityCommands.AlterClientQuotas(sync.changedQuotas()));
        sync.changedUsers().forEach(this::store);
        link.clearCarried().addAllCarried(sync.after());
        omissions = sync.omissions();

        AccessSync again = compare();
        assertThat(steps(again)).isEmpty();
        assertThat(again.changedUsers()).isEmpty();
        assertThat(again.changedQuotas()).isEmpty();
        assertThat(again.during()).isEqualTo(sync.after());
    }

    private AccessSync compare() {
        return new AccessSync(
                image,
                link.build(),
                new SourceAccess(exports ? users : null, quotas, acls, returning),
                Set.of("root"),
                acl -> link.getSpec().getSyncAcls() && acl.getResourceName().equals("orders"));
    }

    private List<AclSync.Step> steps(AccessSync sync) {
        AclSync comparison = new AclSync(acls, localAcls());
        sync.addTo(comparison);
        if (link.getSpec().getSyncAcls()) {
            comparison.follow(ACL_RESOURCE_TYPE_TOPIC, "orders", "orders", false);
        }
        return comparison.steps();
    }

    private void store(UserRecord user) {
        apply(new SecurityCommands.AlterUsers(List.of(AccessCopies.replacement(user))));
        apply(new SecurityCommands.AlterUsers(AccessCopies.reorderings(List.of(user))));
    }

    private void store(Acl acl) {
        apply(new SecurityCommands.AlterAcls(List.of(acl), List.of()));
    }

    private void apply(ClusterCommand command) {
        Decision decision = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
        assertThat(decision.answer().message()).isEmpty();
        ClusterDelta delta = decision.delta();
        image = delta == null ? image : ClusterImages.apply(image, delta);
    }

    private Collection<UserRecord> localUsers() {
        return image.rows(SecurityTables.USERS).values();
    }

    private List<Acl> localAcls() {
        return List.copyOf(image.rows(SecurityTables.ACLS).values());
    }

    private List<Quota> localQuotas() {
        return List.copyOf(image.rows(SecurityTables.QUOTAS).values());
    }

    private static UserRecord user(String name, int password) {
        return UserRecord.newBuilder()
                .setName(name)
                .addVerifiers(verifier(SCRAM_MECHANISM_SHA_256, password))
                .build();
    }

    private static ScramVerifier verifier(ScramMechanism mechanism, int password) {
        return ScramVerifiers.fromSaltedPassword(
                mechanism, new byte[] {(byte) password}, new byte[1], ScramVerifiers.ITERATIONS_MIN);
    }

    private static Quota quota(String user, long rate) {
        return Quota.newBuilder().setUser(user).setProducerByteRate(rate).build();
    }

    private static Acl grant(String user, String topic) {
        return Acls.allow("User:" + user, ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, topic);
    }

    private static Acl cluster(String user, AclOperation operation) {
        return Acls.allow("User:" + user, operation, ACL_RESOURCE_TYPE_CLUSTER, Acls.CLUSTER_NAME);
    }

    private static Acl on(AclResourceType type, Acl acl) {
        return acl.toBuilder().setResourceType(type).build();
    }

    private static Acl prefixed(Acl acl) {
        return acl.toBuilder().setPatternType(ACL_PATTERN_TYPE_PREFIXED).build();
    }

    private static Acl deny(Acl acl) {
        return acl.toBuilder().setPermissionType(ACL_PERMISSION_TYPE_DENY).build();
    }
}
