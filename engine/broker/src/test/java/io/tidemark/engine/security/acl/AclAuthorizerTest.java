// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.acl;

import static io.tidemark.engine.request.Authorizer.CLUSTER;
import static io.tidemark.engine.request.Permission.CLUSTER_ACTION;
import static io.tidemark.engine.request.Permission.CLUSTER_IDEMPOTENT_WRITE;
import static io.tidemark.engine.request.Permission.TOPIC_READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.AuthorizationMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

class AclAuthorizerTest {
    private static final RequestContext ALICE = caller(Principal.user("alice"), "10.0.0.1:5");
    private static final RequestContext ROOT = caller(Principal.user("root"), "10.0.0.1:5");

    private final List<String> denials = new ArrayList<>();
    private final AuditLog audit = new AuditLog() {
        @Override
        public void denied(RequestContext context, Permission permission, String resource, boolean enforced) {
            denials.add(permission + " " + resource + " " + enforced);
        }
    };
    private AclAuthorizer authorizer = new AclAuthorizer(
            AuthorizationMode.AUTHORIZATION_MODE_ENFORCE,
            Set.of(ROOT.principal()),
            audit,
            ShareRefusals.NONE,
            Set.of(ROOT.principal()));
    private ClusterImage image = new ClusterImage(
            0,
            "c",
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            0,
            FeatureLevel.LATEST,
            Tables.EMPTY);

    @ParameterizedTest
    @CsvSource(textBlock = """
            ALLOW bob ALL TOPIC *,                                      ''
            ALLOW alice READ TOPIC order,                               ''
            ALLOW alice READ TOPIC order+,                              TOPIC_READ TOPIC_DESCRIBE
            ALLOW * READ GROUP *,                                       GROUP_READ GROUP_DESCRIBE
            ALLOW alice READ TOPIC *+,                                  ''
            ALLOW alice READ TOPIC orders; DENY * READ TOPIC o+,        TOPIC_DESCRIBE
            ALLOW alice READ TOPIC orders; DENY alice DESCRIBE TOPIC *, TOPIC_READ
            ALLOW alice ALL TOPIC orders; DENY alice ALL TOPIC *,       ''
            ALLOW alice ALTER_CONFIGS TOPIC orders,                     TOPIC_ALTER_CONFIGS TOPIC_DESCRIBE_CONFIGS
            ALLOW alice DELETE GROUP orders,                            GROUP_DESCRIBE GROUP_DELETE
            ALLOW alice ALTER TOPIC orders,                             TOPIC_ALTER TOPIC_DESCRIBE
            ALLOW alice WRITE TOPIC orders,                             TOPIC_WRITE TOPIC_DESCRIBE CLUSTER_IDEMPOTENT_WRITE
            ALLOW alice CREATE CLUSTER kafka-cluster,                   TOPIC_CREATE CLUSTER_CREATE
            ALLOW alice CLUSTER_ACTION CLUSTER kafka-cluster,           ''
            ALLOW alice ALL TRANSACTIONAL_ID *,                         TRANSACTIONAL_ID_WRITE TRANSACTIONAL_ID_DESCRIBE
            """)
    void grantsExactlyKafkasPermissions(String acls, String expected) {
        AclIndex index = new AclIndex(parse(acls));

        assertThat(Stream.of(Permission.values())
                        .filter(permission -> index.grants(ALICE, permission, "orders"))
                        .map(Permission::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ALLOW * WRITE TOPIC a+; DENY alice WRITE TOPIC a,     true
            ALLOW alice ALL TOPIC *; DENY alice WRITE TOPIC a+,   true
            ALLOW alice WRITE TOPIC ab+; DENY * WRITE TOPIC a+,   false
            ALLOW * WRITE TOPIC a; DENY alice ALL TOPIC a,        false
            ALLOW alice IDEMPOTENT_WRITE CLUSTER kafka-cluster,   true
            """)
    void aProducerIdNeedsWriteOnSomeName(String acls, boolean expected) {
        assertThat(new AclIndex(parse(acls)).grants(ALICE, CLUSTER_IDEMPOTENT_WRITE, CLUSTER))
                .isEqualTo(expected);
    }

    @Test
    void aPermissionThatFollowsFromAnotherResourceIsNotDirect() {
        authorizer.readyAt(0);
        apply(new SecurityCommands.AlterAcls(
                parse("ALLOW alice WRITE TOPIC t; ALLOW alice CREATE CLUSTER kafka-cluster"), List.of()));

        assertThat(Permission.values())
                .filteredOn(permission ->
                        authorizer.allows(ALICE, permission, "t") != authorizer.allowsDirectly(ALICE, permission, "t"))
                .containsExactly(Permission.TOPIC_CREATE, CLUSTER_IDEMPOTENT_WRITE);
        assertThat(authorizer.allowsDirectly(ROOT, CLUSTER_IDEMPOTENT_WRITE, CLUSTER))
                .isTrue();
    }

    @Test
    void hostsAreComparedAsAddresses() {
        AclIndex index = new AclIndex(parse("ALLOW alice READ TOPIC t FE80::01; ALLOW alice READ TOPIC t 10.0.0.1"));

        assertThat(List.of(
                        "10.0.0.1:5",
                        "10.0.0.11:5",
                        "fe80:0:0:0:0:0:0:1:5",
                        "fe80:0:0:0:0:0:0:1%2:5",
                        "[fe80:0:0:0:0:0:0:1]:5"))
                .filteredOn(peer -> !index.grants(caller(ALICE.principal(), peer), TOPIC_READ, "t"))
                .containsExactly("10.0.0.11:5");
    }

    @Test
    void namesWithEqualHashesDoNotShareAResult() {
        AclIndex index = new AclIndex(parse("ALLOW Aa READ TOPIC Aa"));

        assertThat(Stream.of("AaAa", "AaBB", "AaAa", "BBAa")
                        .map(pair -> index.grants(
                                caller(Principal.user(pair.substring(0, 2)), "10.0.0.1:5"),
                                TOPIC_READ,
                                pair.substring(2))))
                .containsExactly(true, false, true, false);
    }

    @Test
    void theIndexAgreesWithAScanOfAllAcls() {
        Random random = new Random(1);
        Supplier<String> names =
                () -> Integer.toBinaryString(2 + random.nextInt(30)).substring(1);
        for (int round = 0; round < 200; round++) {
            List<Acl> acls = Stream.generate(() -> acl(pick(random, "ALLOW ", "ALLOW ", "DENY ")
                            + pick(random, "alice", "bob", "*") + " READ TOPIC " + names.get()
                            + pick(random, "", "+", "+") + pick(random, "", " 10.0.0.1", " 10.0.0.2")))
                    .limit(30)
                    .toList();
            AclIndex index = new AclIndex(acls);
            for (String name : Stream.generate(names).limit(20).toList()) {
                AclFilter covering = AclFilter.newBuilder()
                        .setPatternType(AclPatternType.ACL_PATTERN_TYPE_MATCH)
                        .setResourceName(name)
                        .build();
                Set<AclPermissionType> found = acls.stream()
                        .filter(acl -> Acls.matches(covering, acl))
                        .filter(acl -> !acl.getPrincipal().equals("User:bob")
                                && !acl.getHost().equals("10.0.0.2"))
                        .map(Acl::getPermissionType)
                        .collect(Collectors.toSet());
                assertThat(index.grants(ALICE, TOPIC_READ, name))
                        .isEqualTo(found.equals(Set.of(AclPermissionType.ACL_PERMISSION_TYPE_ALLOW)));
            }
        }
    }

    @Test
    void anImageFromBeforeTheStartGrantsNothing() {
        apply(new SecurityCommands.AlterAcls(parse("ALLOW alice READ TOPIC t"), List.of()));
        authorizer.readyAt(image.index() + 1);
        assertThat(authorizer.allows(ALICE, TOPIC_READ, "t")).isFalse();
        assertThat(List.of(ALICE, ROOT)).filteredOn(authorizer::defers).containsExactly(ALICE);

        changeAConfig();
        assertThat(authorizer.allows(ALICE, TOPIC_READ, "t")).isTrue();
    }

    @Test
    void onlyAChangeOfAclsRebuildsTheIndex() {
        authorizer.readyAt(0);
        List<Acl> acls = parse("ALLOW alice READ TOPIC t");
        apply(new SecurityCommands.AlterAcls(acls, List.of()));
        AclIndex built = authorizer.index();
        changeAConfig();
        assertThat(authorizer.index()).isSameAs(built);

        apply(new SecurityCommands.AlterAcls(List.of(), acls));
        assertThat(authorizer.allows(ALICE, TOPIC_READ, "t")).isFalse();
    }

    @Test
    void superUsersIgnoreDenialsButCannotActAsNodes() {
        apply(new SecurityCommands.AlterAcls(parse("DENY * ALL TOPIC *"), List.of()));

        assertThat(Permission.values())
                .filteredOn(permission -> !authorizer.allows(ROOT, permission, "t"))
                .containsExactly(CLUSTER_ACTION);
        for (RequestContext internal : List.of(RequestContext.LOCAL, caller(Principal.node(2), "10.0.0.1:5"))) {
            assertThat(Permission.values()).allMatch(permission -> authorizer.allows(internal, permission, "t"));
        }
    }

    @Test
    void auditModeLogsAndServesExceptForSecurityItself() {
        authorizer = new AclAuthorizer(
                AuthorizationMode.AUTHORIZATION_MODE_AUDIT, Set.of(), audit, ShareRefusals.NONE, Set.of());
        authorizer.readyAt(0);
        changeAConfig();

        assertThat(authorizer.allows(ALICE, TOPIC_READ, "listed")).isTrue();
        assertThat(denials).isEmpty();
        assertThat(Permission.values())
                .filteredOn(permission -> authorizer.check(ALICE, permission, "t") != null)
                .containsExactly(CLUSTER_ACTION, Permission.CLUSTER_ALTER_SECURITY);
        assertThat(denials).contains("TOPIC_READ t false", "CLUSTER_ALTER_SECURITY t true");
    }

    private void changeAConfig() {
        apply(new ClusterCommand.AlterConfigs(List.of(new ClusterCommand.ConfigChange(null, "retention.ms", "5000"))));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ALLOW alice READ TOPIC *; DENY alice ALL TOPIC payroll, false
            ALLOW alice READ TOPIC *; DENY * READ TOPIC pay+,       false
            ALLOW alice READ TOPIC payroll.+; ALLOW alice READ TOPIC restore-drill.+, false
            ALLOW alice READ TOPIC payroll,                         false
            ALLOW alice READ TOPIC *; DENY alice ALL TOPIC pay,     true
            ALLOW alice READ TOPIC payroll+; ALLOW alice READ TOPIC restore-drill.+, true
            """)
    void aCopyIsReadableOnlyWithItsOriginal(String acls, boolean readable) {
        authorizer.readyAt(0);
        apply(new SecurityCommands.AlterAcls(parse(acls), List.of()));

        assertThat(List.of(
                        "payroll.replaced-1a2b3c4d",
                        "payroll.restoring-1a2b3c4d",
                        "payroll.undeleted-1a2b3c4d",
                        "payroll.undeleted-1a2b3c4d.share-dlq",
                        "payroll.diverged.12",
                        "payroll.diverged.1.replaced-1a2b3c4d",
                        "payroll.share-dlq",
                        "payroll.share-dlq.share-dlq",
                        "payroll.share-dlq.replaced-1a2b3c4d",
                        "restore-drill.payroll.share-dlq",
                        "restore-drill.payroll",
                        "restore-drill.payroll.diverged.1"))
                .allMatch(copy -> authorizer.allows(ALICE, Permission.TOPIC_READ, copy) == readable);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            ALLOW alice CREATE TOPIC *; ALLOW alice READ TOPIC *,       false
            ALLOW alice CREATE CLUSTER kafka-cluster,                   false
            ALLOW alice ALL TOPIC jobs.+,                               false
            ALLOW alice ALL TOPIC *; DENY alice ALL TOPIC jobs,         false
            ALLOW alice CREATE TOPIC *; ALLOW alice ALTER TOPIC jobs,   true
            ALLOW alice ALL TOPIC jobs+,                                true
            """)
    void onlyAUserWhoMayAlterATopicCreatesItsDeadLetterTopic(String acls, boolean creates) {
        authorizer.readyAt(0);
        apply(new SecurityCommands.AlterAcls(parse(acls), List.of()));

        assertThat(authorizer.allows(ALICE, Permission.TOPIC_CREATE, "jobs.share-dlq"))
                .isEqualTo(creates);
    }

    @Test
    void deadLettersKeepTheDenialsOfASourceWithAnyName() {
        String longest = "p".repeat(239);
        authorizer.readyAt(0);
        apply(new SecurityCommands.AlterAcls(
                parse("ALLOW alice READ TOPIC *; DENY alice READ TOPIC restore-drill.jobs; DENY alice READ TOPIC "
                        + longest),
                List.of()));

        assertThat(List.of("restore-drill.jobs.share-dlq", longest + ".share-dlq"))
                .noneMatch(letters -> authorizer.allows(ALICE, Permission.TOPIC_READ, letters));
    }

    @Test
    void aDrillMayWriteItsCopyOfAProtectedTopicButNobodyElseMay() {
        authorizer.readyAt(0);
        apply(new SecurityCommands.AlterAcls(
                parse("ALLOW alice ALL TOPIC *; DENY alice WRITE TOPIC payroll"), List.of()));

        assertThat(authorizer.allows(ALICE, Permission.TOPIC_IMPORT, "restore-drill.payroll"))
                .isTrue();
        assertThat(authorizer.allows(ALICE, Permission.TOPIC_IMPORT, "payroll.restoring-1a2b3c4d"))
                .isFalse();
    }

    @Test
    void aCopyWithAShortenedNameKeepsTheDenialsOfItsOriginal() {
        String name = "p".repeat(245);
        authorizer.readyAt(0);
        apply(new SecurityCommands.AlterAcls(
                parse("ALLOW alice READ TOPIC *; DENY alice READ TOPIC " + name), List.of()));

        assertThat(List.of(
                        name.substring(0, 231) + ".replaced-1a2b3c4d",
                        name.substring(0, 238) + ".diverged.1",
                        "restore-drill." + name.substring(0, 221) + ".long-1a2b3c4d"))
                .noneMatch(copy -> authorizer.allows(ALICE, Permission.TOPIC_READ, copy));
    }

    private void apply(ClusterCommand command) {
        ClusterImage before = image;
        ClusterDelta delta = Objects.requireNonNull(
                ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0))
                        .delta());
        image = ClusterImages.apply(before, delta);
        authorizer.onImage(before, image, delta);
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static RequestContext caller(Principal principal, String peer) {
        return new RequestContext(principal, "grpc", peer, "");
    }

    private static List<Acl> parse(String acls) {
        return Stream.of(acls.split("; ", -1)).map(AclAuthorizerTest::acl).toList();
    }

    /** Reads {@code ALLOW|DENY user operation type name [host]}. A name that ends with + is a prefix. */
    private static Acl acl(String text) {
        String[] words = (text + " *").split(" ", -1);
        return Acls.allow(
                        "User:" + words[1],
                        AclOperation.valueOf("ACL_OPERATION_" + words[2]),
                        AclResourceType.valueOf("ACL_RESOURCE_TYPE_" + words[3]),
                        words[4].replace("+", ""))
                .toBuilder()
                .setPermissionType(AclPermissionType.valueOf("ACL_PERMISSION_TYPE_" + words[0]))
                .setPatternType(
                        words[4].endsWith("+")
                                ? AclPatternType.ACL_PATTERN_TYPE_PREFIXED
                                : AclPatternType.ACL_PATTERN_TYPE_LITERAL)
                .setHost(words[5])
                .build();
    }
}
