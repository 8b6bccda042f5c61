// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The quorum's decisions on the names that links own. */
class NameOwnershipTest {
    private static final TopicStatus PLAIN = TopicStatus.getDefaultInstance();
    private static final TopicStatus RESTORING = TopicStatus.newBuilder()
            .setState(TOPIC_STATE_RESTORING)
            .setOwner("restore")
            .build();

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    @Test
    void noCommandTakesAKeptNameExceptTheLinks() {
        west.create("a.b", PLAIN);
        UUID deleted = west.topic("a.b").topicId();
        west.apply(new ClusterCommand.DeleteTopic(deleted, 60_000L));
        west.linkTo(east, "");
        west.apply(Links.change(west.link()).addKeepNames("a.b"));
        west.create("own", PLAIN);

        assertRefused(west, create("a.b"));
        assertRefused(west, create("a_b"));
        assertRefused(west, new AddWithinShare("bob", 100, create("a.b"), 0));
        assertRefused(west, new TopicStateCommands.Create(create("a.b"), RESTORING, 0));
        assertRefused(west, new ClusterCommand.UndeleteTopic(deleted, ""));
        assertRefused(west, alter(change(west, "own").setNewName("a.b")));
        east.create("a.b", PLAIN);
        assertThat(west.follow(east).followed()).hasSize(1);
    }

    @Test
    void aCopyCanBeUndeletedButNotReplaced() {
        east.create("orders", PLAIN);
        west.linkTo(east, "");
        west.apply(Links.change(west.link()).addKeepNames("orders"));
        west.follow(east);
        UUID copy = west.topic("orders").topicId();
        west.apply(new ClusterCommand.DeleteTopic(copy, 60_000L));

        assertRefused(west, create("orders"));
        west.apply(new ClusterCommand.UndeleteTopic(copy, ""));
    }

    @Test
    void aTopicThatHadTheNameFirstCanStillBeRestoredOver() {
        west.create("orders", PLAIN);
        west.linkTo(east, "");
        west.apply(Links.change(west.link()).addKeepNames("orders"));
        west.create("work", RESTORING);

        west.apply(alter(
                change(west, "orders").setNewName("old"),
                change(west, "work").setNewName("orders").setState(TOPIC_STATE_WRITABLE)));
        west.apply(alter(change(west, "orders").setNewName("mine")));
        assertRefused(west, create("orders"));
    }

    @Test
    void namesAreFreeOnceTheyAreReleasedExcludedOrPromoted() {
        west.linkTo(east, "");
        west.apply(Links.change(west.link()).addAllKeepNames(List.of("a", "b", "c")));
        west.apply(Links.change(west.link()).addReleaseNames("a"));
        west.apply(create("a"));
        edit(spec -> spec.addExcludeTopics("b"));
        west.apply(create("b"));
        west.start(MIRROR_SWITCH_FAILOVER);
        west.apply(create("c"));
        assertThat(west.image.rows(OwnedNames.KEPT)).isEmpty();
    }

    @Test
    void aFilterOwnsWhatItSpellsOutAndKeepsTheRestFromAutomaticCreation() {
        west.linkTo(east, "");
        assertThat(OwnedNames.automaticRefusal(west.image, "logs")).isNull();
        edit(spec -> spec.setPrefix("east.").addTopics("a\\.b").addTopics("log.*"));

        assertRefused(west, create("east.a.b"));
        assertThat(OwnedNames.automaticRefusal(west.image, "east.logs")).contains("mirror dr");
        assertThat(OwnedNames.automaticRefusal(west.image, "logs")).isNull();
        west.apply(create("east.logs"));
    }

    @Test
    void aFenceRefusesEverySelectedWritableTopic() {
        east.create("other", PLAIN);
        fence(request(5).addTopics("o.*s").addTopics("_.*|tidemark.*").addExcludeTopics("offers"));

        assertRefused(east, create("orders"));
        assertRefused(east, alter(change(east, "other").setNewName("others")));
        east.create("orders", RESTORING);
        assertRefused(east, alter(change(east, "orders").setState(TOPIC_STATE_WRITABLE)));
        east.setState("orders", TOPIC_STATE_READ_ONLY);
        assertRefused(east, alter(change(east, "orders").setState(TOPIC_STATE_WRITABLE)));
        List.of("offers", "__consumer_offsets", "tidemark-drill-0123456789ab")
                .forEach(name -> east.create(name, PLAIN));
        assertRefused(east, create("tidemark-drill-notes"));
    }

    @Test
    void aLateRequestChangesNothing() {
        fence(request(5));
        fence(request(4).setActive(false));
        assertRefused(east, create("a"));
        fence(request(5).setActive(false));
        fence(request(5));
        east.apply(create("a"));
    }

    @Test
    void anAbortReopensItsTopicsWhileAnotherSwitchWaits() {
        east.create("orders", PLAIN);
        TopicFence.Builder own = TopicFence.newBuilder().setHolder("north/dr");
        east.apply(alter(change(east, "orders")
                .setState(TOPIC_STATE_READ_ONLY)
                .setFence(own.setVersion(1).setActive(true))));
        fence(request(5));

        assertRefused(east, alter(change(east, "orders").setState(TOPIC_STATE_WRITABLE)));
        east.apply(alter(change(east, "orders")
                .setState(TOPIC_STATE_WRITABLE)
                .setFence(own.setVersion(2).setActive(false))));
    }

    @Test
    void aReversalExchangesTheFenceForTheNamesInOneEntry() {
        east.create("orders", PLAIN);
        west.linkTo(east, "");
        west.follow(east);
        west.start(MIRROR_SWITCH_FAILOVER);
        west.fork("orders", 0);
        MirrorLink link = west.link();
        fence(request(link.getVersion()).setCreatedVersion(link.getCreatedVersion()));
        east.setState("orders", TOPIC_STATE_READ_ONLY);
        Reversal reversal = new Reversal(west.image, link, List.of("orders"));
        reversal.add(west.topic("orders"), List.of(1L));

        east.apply(Reversal.accept(east.image, reversal.request()));
        fence(request(link.getVersion() + 1).setCreatedVersion(link.getCreatedVersion()));

        assertThat(east.image.topic("orders")).isNull();
        assertRefused(east, create("orders"));
        assertThat(OwnedNames.automaticRefusal(east.image, "fresh")).contains("mirror dr");
        assertThat(east.image.rows(OwnedNames.FENCES)).isEmpty();
    }

    @Test
    void aReversedLinkOwnsEverySelectedNameUntilItHasReachedItsSource() {
        west.linkTo(east, "");
        west.apply(Links.replace(west.link(), west.link().toBuilder().setReversesVersion(1)));
        edit(spec -> spec.addExcludeTopics("local"));

        assertRefused(west, create("fresh"));
        west.apply(create("local"));
        west.apply(Links.replace(west.link(), west.link().toBuilder().addSourceBrokers("east:1")));
        west.apply(create("fresh"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 8, 16, 32, 64})
    void aDecisionDoesNotDependOnTheVotersStack(int depth) {
        String expression = "(" + "(".repeat(depth) + "aa|a." + ")".repeat(depth) + ")*";
        fence(request(5).addExcludeTopics(expression));
        ClusterCommand command = create("a".repeat(248));

        assertThat(decideWithStack(command, 400 << 10)).isEqualTo(decideWithStack(command, 64 << 20));
    }

    @Test
    void aFenceMatchesOrdinaryFiltersExactly() {
        String list = IntStream.range(0, 1_000).mapToObj(n -> "pay-" + n).collect(Collectors.joining("|", "(", ")"));
        fence(request(5).addTopics(list).addTopics("(?!tmp)([a-z]+)(\\.[a-z]+)*"));

        assertRefused(east, create("pay-999"));
        assertRefused(east, create("bank.eu.cards"));
        List.of("pay-1000", "tmp.cards", "Bank.eu." + "x".repeat(40)).forEach(name -> east.create(name, PLAIN));
    }

    private CommandAnswer decideWithStack(ClusterCommand command, long stackBytes) {
        CommandContext context = new CommandContext(east.image.index() + 1, 0, 0, 0);
        return CompletableFuture.supplyAsync(
                        () -> ClusterController.decide(east.image, command, context)
                                .answer(),
                        task -> new Thread(null, task, "voter", stackBytes).start())
                .join();
    }

    private void edit(Consumer<MirrorSpec.Builder> change) {
        MirrorLink.Builder link = west.link().toBuilder();
        change.accept(link.getSpecBuilder());
        west.apply(Links.replace(west.link(), link));
    }

    private static MirrorNameFence.Builder request(long version) {
        return MirrorNameFence.newBuilder()
                .setClusterId("west")
                .setLink("dr")
                .setCreatedVersion(1)
                .setVersion(version)
                .setActive(true);
    }

    private void fence(MirrorNameFence.Builder fence) {
        east.apply(ChangeMirror.newBuilder().setNameFence(fence));
    }

    private static ClusterCommand.CreateTopic create(String name) {
        return new ClusterCommand.CreateTopic(name, new UUID(7, name.hashCode()), 1, 1, new TreeMap<>(), List.of());
    }

    private static TopicAlteration.Builder change(MetadataSite site, String name) {
        return TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(site.topic(name).topicId()));
    }

    private static ClusterCommand alter(TopicAlteration.Builder... changes) {
        return new TopicStateCommands.Alter(
                List.of(changes).stream().map(TopicAlteration.Builder::build).toList());
    }

    private static void assertRefused(MetadataSite site, ClusterCommand command) {
        CommandAnswer answer = ClusterController.decide(
                        site.image, command, new CommandContext(site.image.index() + 1, 0, 0, 0))
                .answer();
        assertThat(answer.error()).as(answer.message()).isEqualTo(ERROR_CODE_TOPIC_NOT_WRITABLE);
        assertThat(answer.message()).contains("mirror dr");
    }
}
