// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupConfigSyncTest {
    private static final String RESET = "share.auto.offset.reset";
    private static final String TOPIC = "errors.deadletterqueue.topic.name";
    private static final String UNCONFIRMED = GroupConfigs.UNCONFIRMED_AUTHOR.getUser();
    private static final GroupConfigSync.Target SECURED = new GroupConfigSync.Target(
            true, Set.of("dlq.payments", "dlq.jobs")::contains, Map.of("dlq.jobs", ByteString.copyFromUtf8("id")));
    private static final MirrorLink LINK = MirrorLink.newBuilder()
            .setSpec(
                    MirrorSpec.newBuilder().setName("east").addGroups("workers").addTopics("dlq.jobs"))
            .build();

    private final ListGroupConfigsResponse.Builder source =
            ListGroupConfigsResponse.newBuilder().setSupported(true);
    private final Map<String, GroupConfigRecord> local = new TreeMap<>();

    private static GroupConfigRecord row(String groupId, String reset, String mirror) {
        return GroupConfigRecord.newBuilder()
                .setGroupId(groupId)
                .putConfigs(RESET, reset)
                .setMirror(mirror)
                .build();
    }

    private List<Map<String, String>> copied(boolean isFollowed, boolean isUnused) {
        return new GroupConfigSync(
                        LINK,
                        source.build(),
                        local,
                        isFollowed ? Set.of("workers") : Set.of(),
                        any -> isUnused,
                        SECURED)
                .changes().stream()
                        .map(change -> change.getSet().getConfigsMap())
                        .toList();
    }

    /** The authors in the copy of a group whose dead letters these users have sent to the topic. */
    private List<String> authors(MirrorLink link, String topic, String... users) {
        GroupConfigRecord.Builder row =
                source.clearGroups().addGroupsBuilder().setGroupId("workers").putConfigs(TOPIC, topic);
        Stream.of(users).forEach(user -> row.addDeadLetterAuthorsBuilder().setUser(user));
        GroupConfigRecord copy = new GroupConfigSync(
                        link, source.build(), local, Set.of("workers"), any -> true, SECURED)
                .changes()
                .get(0)
                .getSet();
        assertThat(copy.getConfigsMap()).containsEntry(TOPIC, topic);
        return copy.getDeadLetterAuthorsList().stream()
                .map(DeadLetterAuthor::getUser)
                .toList();
    }

    @Test
    void deadLettersWaitUnlessTheirTopicIsACopyOfTheLink() {
        MirrorLink.Builder everything = LINK.toBuilder();
        everything.getSpecBuilder().clearTopics();

        assertThat(authors(LINK, "dlq.jobs")).isEmpty();
        assertThat(authors(LINK, "dlq.local")).containsExactly(UNCONFIRMED);
        assertThat(authors(LINK, "dlq.local", "admin")).containsExactly(UNCONFIRMED);
        assertThat(authors(everything.build(), "dlq.jobs", "admin")).containsExactly("admin");
        assertThat(authors(everything.build(), "dlq.missing", "admin")).containsExactly(UNCONFIRMED);
        assertThat(authors(everything.build(), "dlq.payments", "admin")).containsExactly(UNCONFIRMED);
        assertThat(authors(everything.build(), "dlq.payments")).containsExactly(UNCONFIRMED);
        everything.getSpecBuilder().setPrefix("east.");
        assertThat(authors(everything.build(), "dlq.jobs", "admin")).containsExactly(UNCONFIRMED);
    }

    @Test
    void anotherTopicNeedsCarriedAuthorsAndAPrefixOfTheLinksAcls() {
        MirrorLink.Builder link = LINK.toBuilder().addCarried(Carried.key("shop-app"));
        link.getSpecBuilder().getAccessBuilder().setAcls(true).addAclPrefixes("dlq.shop.");

        assertThat(authors(link.build(), "dlq.shop.jobs", "shop-app")).containsExactly("shop-app");
        assertThat(authors(link.build(), "dlq.shop.jobs", "shop-app", "admin")).containsExactly(UNCONFIRMED);
        assertThat(authors(link.build(), "dlq.shop.jobs")).containsExactly(UNCONFIRMED);
        assertThat(authors(link.build(), "dlq.payments", "shop-app")).containsExactly(UNCONFIRMED);
    }

    @Test
    void aFailbackKeepsWhatAUserOfThisClusterHasConfigured() {
        GroupConfigRecord.Builder own =
                GroupConfigRecord.newBuilder().setGroupId("workers").putConfigs(TOPIC, "dlq.local");
        own.addDeadLetterAuthorsBuilder().setUser("owner");
        local.put("workers", own.build());

        assertThat(authors(LINK, "dlq.local", UNCONFIRMED)).containsExactly("owner");
        assertThat(authors(LINK, "dlq.payments", "owner")).containsExactly(UNCONFIRMED);
    }

    @Test
    void aCopyKeepsItsAuthorsAsProvisionalOnes() {
        source.addGroupsBuilder()
                .setGroupId("workers")
                .putConfigs("errors.deadletterqueue.topic.name", "dlq.jobs")
                .addDeadLetterAuthorsBuilder()
                .setUser("alice");

        GroupConfigRecord copy = new GroupConfigSync(LINK, source.build(), local, Set.of(), any -> true, SECURED)
                .changes()
                .get(0)
                .getSet();
        local.put("workers", copy);

        assertThat(copy.getDeadLetterAuthorsList())
                .singleElement()
                .matches(author -> author.getUser().equals("alice") && author.getProvisional());
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void configsThatPrecedeTheirGroupAreCopiedUnlessItIsUsedHere() {
        source.addGroups(row("workers", "earliest", "")).addGroups(row("unselected", "latest", ""));

        assertThat(copied(false, true)).containsExactly(Map.of(RESET, "earliest"));
        assertThat(copied(false, false)).isEmpty();
    }

    @Test
    void localConfigsYieldOnlyWithTheOffsetsAndAnotherLinksNever() {
        source.addGroups(row("workers", "earliest", ""));
        local.put("workers", row("workers", "latest", ""));
        assertThat(copied(false, true)).isEmpty();
        assertThat(copied(true, true)).hasSize(1);

        local.put("workers", row("workers", "latest", "north"));
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void aReversedLinkTakesOverEqualConfigsOnce() {
        source.addGroups(row("workers", "earliest", "east"));
        local.put("workers", row("workers", "earliest", ""));
        assertThat(copied(true, true)).hasSize(1);

        local.put("workers", row("workers", "earliest", "east"));
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void aCopyIsRemovedOnlyIfTheSourceConfirmsThat() {
        local.put("workers", row("workers", "earliest", "east"));
        assertThat(copied(false, true)).containsExactly(Map.of());

        source.setMayHideGroups(true);
        assertThat(copied(false, true)).isEmpty();
        source.addHiddenGroupIds("workers");
        assertThat(copied(true, true)).isEmpty();
        source.clear();
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void anUnknownConfigIsReportedAndTheOthersAreCopied() {
        source.addGroups(row("workers", "earliest", "").toBuilder().putConfigs("share.future", "1"));

        assertThat(copied(true, true)).containsExactly(Map.of(RESET, "earliest"));
        assertThat(new GroupConfigSync(LINK, source.build(), local, Set.of(), any -> true, SECURED).problems())
                .containsOnlyKeys("workers");
    }
}
