// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclPermissionType.ACL_PERMISSION_TYPE_DENY;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;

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
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.UncodedMessages;
import io.tidemark.wire.AccessCopies;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/** East changes access that never reaches west, which takes over. The link is then reversed. */
class UnmirroredAccessTest {
    private final Site east = new Site();
    private final Site west = new Site();

    UnmirroredAccessTest() {
        west.link
                .getSpecBuilder()
                .setAccess(MirrorAccess.newBuilder()
                        .setPasswords(true)
                        .setQuotas(true)
                        .setAcls(true));
        List.of(user("gone", 1), user("app", 1)).forEach(east::set);
        east.set(quota(100));
        east.add(grant("app"));
        east.add(denial("gone"));
    }

    @ParameterizedTest
    @CsvSource({"'',false", "'',true", "east.,false", "east.,true"})
    void aReversedLinkUndoesNoneOfThemAndTheNextReversalBringsThemAcross(String prefix, boolean syncAcls) {
        west.link.getSpecBuilder().setPrefix(prefix).setSyncAcls(syncAcls);
        west.follow(east);
        east.set(UserRecord.newBuilder().setName("gone").build());
        east.set(user("app", 2));
        east.set(quota(1));
        east.remove(grant("app"));
        east.remove(denial("gone"));
        east.add(denial("app"));
        west.promote();

        assertThat(notices(west.reverse(east)))
                .contains("deleted user gone", "password of app", "quota of", "revoked", "does not undo")
                .matches(text -> text.contains("added") == syncAcls);
        east.follow(west);
        assertThat(east.follow(west).remaining()).hasSize(syncAcls ? 6 : 5);
        assertThat(east.users()).containsExactly(user("app", 2));
        assertThat(east.quotas()).containsExactly(quota(1));
        assertThat(east.acls()).containsExactly(denial("app"));

        east.promote();
        assertThat(east.reverse(west)).isEmpty();
        west.follow(east);
        assertThat(west.users()).isEqualTo(east.users());
        assertThat(west.quotas()).isEqualTo(east.quotas());
        assertThat(west.acls()).singleElement().matches(acl -> !AclScope.grants(acl));
    }

    @Test
    void theLiteralAclsOfMirroredTopicsAreComparedWithoutAnyUser() {
        west.link.getSpecBuilder().clearAccess().setSyncAcls(true);
        west.follow(east);
        east.remove(grant("app"));
        east.add(denial("new"));
        west.promote();
        west.add(grant("later"));
        west.remove(denial("gone"));

        assertThat(west.reverse(east))
                .filteredOn(line -> line.startsWith(UncodedMessages.ACCESS_DIFFERS))
                .hasSize(2);
        east.follow(west);
        assertThat(east.acls()).containsExactlyInAnyOrder(denial("new"), grant("later"));
    }

    @Test
    void theChangesOfTheActiveClusterAreCopiedWithoutANotice() {
        west.follow(east);
        east.set(user("app", 2));
        west.promote();
        west.set(user("app", 3));
        west.set(UserRecord.newBuilder().setName("gone").build());
        west.set(quota(5));
        west.remove(grant("app"));

        assertThat(west.reverse(east)).isEmpty();
        east.follow(west);
        assertThat(east.users()).containsExactly(user("app", 3));
        assertThat(east.quotas()).containsExactly(quota(5));
        assertThat(east.acls()).containsExactly(denial("gone"));
    }

    @Test
    void aChangeIsWithheldOnlyUntilTheActiveClusterDecidesAgain() {
        west.follow(east);
        east.set(user("app", 2));
        east.remove(grant("app"));
        west.promote();
        west.reverse(east);
        assertThat(east.follow(west).problems()).hasSize(2);

        west.set(user("app", 3));
        west.remove(grant("app"));
        assertThat(east.follow(west).problems()).isEmpty();
        west.add(grant("app"));
        east.follow(west);
        assertThat(east.users()).contains(user("app", 3));
        assertThat(east.acls()).contains(grant("app"));
    }

    @Test
    void withoutARecordOfThePromotionEveryDifferenceIsListedAndTheActiveClusterWins() {
        west.follow(east);
        west.set(user("app", 3));

        assertThat(notices(west.reverse(east))).contains("may have changed the password of app", "overwrites");
        east.follow(west);
        assertThat(east.users()).contains(user("app", 3));
    }

    @ParameterizedTest
    @CsvSource({"'',ord,false", "'',ord,true", "'',orders,false", "east.,ord,true", "east.,orders,false"})
    void aRevokedRuleThatTheStandbyHasAsItsOwnStaysRevoked(String prefix, String name, boolean isSeenByLink) {
        west.link.getSpecBuilder().clearAccess().setPrefix(prefix).setSyncAcls(true);
        Acl original = name.equals("orders") ? grant("both") : prefixed("both", name);
        east.add(original);
        west.add(prefixed("both", prefix + "ord"));
        west.follow(east);
        east.remove(original);
        if (isSeenByLink) {
            west.follow(east);
        }

        for (int failover = 0; failover < 2; failover++) {
            west.promote();
            assertThat(west.reverse(east)).anyMatch(line -> line.startsWith(UncodedMessages.ACCESS_DIFFERS));
            assertThat(east.follow(west).problems()).hasSize(1);
            assertThat(east.acls()).containsExactlyInAnyOrder(grant("app"), denial("gone"));
            east.promote();
            east.reverse(west);
            west.follow(east);
        }
    }

    @Test
    void aUserQuotaOrRuleForEveryoneThatBothClustersHadStaysRemoved() {
        east.set(user("both", 1));
        west.set(user("both", 2));
        west.set(quota(7));
        List.of(east, west).forEach(site -> site.add(grant("*")));
        west.follow(east);
        east.set(UserRecord.newBuilder().setName("both").build());
        east.set(quota(0));
        east.remove(grant("*"));
        west.follow(east);
        west.promote();

        assertThat(notices(west.reverse(east))).contains("deleted user both", "quota of", "revoked");
        east.follow(west);
        assertThat(east.users()).extracting(UserRecord::getName).containsExactly("app", "gone");
        assertThat(east.quotas()).isEmpty();
        assertThat(east.acls()).containsExactlyInAnyOrder(grant("app"), denial("gone"));
    }

    @Test
    void aWithheldWideRuleTakesNoNarrowerOneFromTheOldSource() {
        west.link.getSpecBuilder().clearAccess().setSyncAcls(true);
        west.add(prefixed("app", "o"));
        east.add(prefixed("app", "o"));
        west.follow(east);
        east.remove(prefixed("app", "o"));
        west.promote();
        west.reverse(east);

        east.follow(west);
        assertThat(east.acls()).contains(grant("app"));
    }

    @Test
    void theStandbysOwnRulesCauseNoNoticeWhileTheSourceRevokesNothingOfThem() {
        west.link.getSpecBuilder().setSyncAcls(true);
        List.of(prefixed("operator", "o"), prefixed("app", "o"), prefixed("wider", "ord"))
                .forEach(west::add);
        east.add(grant("wider"));
        west.follow(east);
        east.add(prefixed("wider", "o"));
        east.remove(grant("wider"));
        west.promote();

        assertThat(west.reverse(east)).isEmpty();
    }

    @Test
    void thousandsOfRevocationsAreAllWithheld() {
        List<Acl> many = IntStream.range(0, 5_001)
                .mapToObj(number -> prefixed("app", "t" + number))
                .toList();
        east.apply(new SecurityCommands.AlterAcls(many, List.of()));
        west.follow(east);
        east.apply(new SecurityCommands.AlterAcls(List.of(), many));
        west.promote();
        west.reverse(east);

        east.follow(west);
        assertThat(east.acls().size()).isEqualTo(2);
    }

    @Test
    void aDeletionIsWithheldEvenWithoutARecordOfThePromotion() {
        west.follow(east);
        east.set(UserRecord.newBuilder().setName("gone").build());
        east.remove(grant("app"));
        west.reverse(east);

        east.follow(west);
        assertThat(east.users()).containsExactly(user("app", 1));
        assertThat(east.acls()).containsExactly(denial("gone"));
    }

    @Test
    void aRevocationIsFoundAmongMoreSharedRulesThanTheLinkStores() {
        west.link.getSpecBuilder().clearAccess().setSyncAcls(true);
        west.add(prefixed("both", "o"));
        east.apply(new SecurityCommands.AlterAcls(
                IntStream.range(0, 3_000)
                        .mapToObj(number -> prefixed("both", "o" + number))
                        .toList(),
                List.of()));
        west.follow(east);
        east.add(grant("both"));
        west.follow(east);
        west.promote();
        assertThat(west.link.getSharedAccess().getSerializedSize()).isLessThan(50_000);
        assertThat(west.reverse(east)).isEmpty();

        east.remove(grant("both"));
        assertThat(notices(west.reverse(east))).contains("may have revoked", "does not undo");
    }

    private static Acl prefixed(String user, String prefix) {
        return grant(user).toBuilder()
                .setPatternType(AclPatternType.ACL_PATTERN_TYPE_PREFIXED)
                .setResourceName(prefix)
                .build();
    }

    private static String notices(List<String> lines) {
        return String.join("\n", lines);
    }

    private static final class Site {
        private MirrorLink.Builder link = MirrorLink.newBuilder();
        private ClusterImage image = new ClusterImage(
                1,
                "id",
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);

        private record Comparison(AccessSync users, AclSync acls, WithheldAccess withheld, SharedAccess shared) {}

        private Comparison compare(Site source) {
            WithheldAccess withheld = new WithheldAccess(image, link.build());
            List<Acl> read = withheld.acls(source.acls());
            boolean syncAcls = link.getSpec().getSyncAcls();
            AccessSync users = new AccessSync(
                    image,
                    link.build(),
                    new SourceAccess(
                            link.getSpec().hasAccess() ? withheld.users(source.users()) : null,
                            withheld.quotas(source.quotas()),
                            read,
                            Set.of()),
                    Set.of(),
                    acl -> syncAcls);
            AclSync acls = new AclSync(read, acls());
            users.addTo(acls);
            if (syncAcls) {
                acls.follow(
                        ACL_RESOURCE_TYPE_TOPIC,
                        link.getSourcePrefix() + "orders",
                        link.getSpec().getPrefix() + "orders",
                        false);
            }
            SharedAccess shared =
                    new SharedAccess(image, link.build(), read, users, acl -> syncAcls && !AclScope.isPattern(acl));
            return new Comparison(users, acls, withheld, shared);
        }

        WithheldAccess follow(Site source) {
            Comparison found = compare(source);
            for (AclSync.Step step : found.acls.steps()) {
                apply(new SecurityCommands.AlterAcls(
                        step.adds() ? step.acls() : List.of(), step.adds() ? List.of() : step.acls()));
            }
            apply(new SecurityCommands.AlterClientQuotas(found.users.changedQuotas()));
            found.users.changedUsers().forEach(this::set);
            link.clearCarried().addAllCarried(found.users.after());
            link.clearWithheldAccess().addAllWithheldAccess(found.withheld.remaining());
            link.setSharedAccess(found.shared.next());
            return found.withheld;
        }

        void promote() {
            PromotedAccess.record(image, link);
        }

        /** Returns the notices. */
        List<String> reverse(Site source) {
            Comparison found = compare(source);
            UnmirroredAccess changes = new UnmirroredAccess(image, link.build());
            changes.addShared(
                    found.shared,
                    Map.of(link.getSourcePrefix() + "orders", link.getSpec().getPrefix() + "orders"));
            changes.addUsers(found.users);
            changes.addAcls(found.acls, group -> true);
            source.link = AclScope.opposite(link.build()).toBuilder()
                    .setReversesVersion(1)
                    .clearPromotedAccess()
                    .clearWithheldAccess()
                    .clearSharedAccess()
                    .clearFindings()
                    .clearFullCopies();
            changes.addTo(source.link, found.withheld);
            return List.copyOf(source.link.getFullCopiesList());
        }

        void set(UserRecord user) {
            apply(new SecurityCommands.AlterUsers(List.of(AccessCopies.replacement(user))));
        }

        void set(Quota quota) {
            apply(new SecurityCommands.AlterClientQuotas(List.of(AccessCopies.replacement(quota))));
        }

        void add(Acl acl) {
            apply(new SecurityCommands.AlterAcls(List.of(acl), List.of()));
        }

        void remove(Acl acl) {
            apply(new SecurityCommands.AlterAcls(List.of(), List.of(acl)));
        }

        List<UserRecord> users() {
            return List.copyOf(image.rows(SecurityTables.USERS).values());
        }

        List<Quota> quotas() {
            return List.copyOf(image.rows(SecurityTables.QUOTAS).values());
        }

        List<Acl> acls() {
            return List.copyOf(image.rows(SecurityTables.ACLS).values());
        }

        private void apply(ClusterCommand command) {
            Decision decision =
                    ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
            assertThat(decision.answer().message()).isEmpty();
            ClusterDelta delta = decision.delta();
            image = delta == null ? image : ClusterImages.apply(image, delta);
        }
    }

    private static UserRecord user(String name, int password) {
        byte[] bytes = {(byte) password};
        return UserRecord.newBuilder()
                .setName(name)
                .addVerifiers(ScramVerifiers.fromSaltedPassword(
                        SCRAM_MECHANISM_SHA_256, bytes, bytes, ScramVerifiers.ITERATIONS_MIN))
                .build();
    }

    private static Quota quota(long rate) {
        return Quota.newBuilder().setUser("app").setProducerByteRate(rate).build();
    }

    private static Acl grant(String user) {
        return Acls.allow("User:" + user, ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, "orders");
    }

    private static Acl denial(String user) {
        return grant(user).toBuilder()
                .setPermissionType(ACL_PERMISSION_TYPE_DENY)
                .build();
    }
}
