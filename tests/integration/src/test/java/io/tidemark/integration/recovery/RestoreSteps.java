// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Restores into memory, to check a repository, and into a cluster. */
final class RestoreSteps {
    private static final int RANDOM_POINTS = 3;
    private static final int CRASH_RANGE = 40;

    /** The model knows what a mirror held, so it checks those restores too. */
    private static final RestoreOptions LATEST = RestoreOptions.defaults().with(RestoreOptions.Flag.ALLOW_MIRROR);

    private final World world;

    RestoreSteps(World world) {
        this.world = world;
    }

    /** Verifies the repository, and restores its latest point, every reported point and some random ones. */
    void check(Archive archive, SplittableRandom random) {
        archive.open().ifPresent(repository -> {
            Verification verification = Verification.run(archive.store(Fuse.never()), null, (done, total, bytes) -> {});
            assertThat(verification.isIntact()).as("%s", verification).isTrue();
            List<RestoreOptions> points = new ArrayList<>(List.of(LATEST));
            archive.promises.forEach(timeMs -> points.add(LATEST.withTime(timeMs)));
            IntStream.range(0, RANDOM_POINTS).forEach(count -> points.add(anyPoint(archive, random)));
            // The times at which a deleted topic last existed are too few to be drawn.
            world.model(archive.side).deleted.stream()
                    .map(deletion -> world.model(archive.side)
                            .from(deletion.timeMs() - 1)
                            .get(0)
                            .timeMs())
                    .forEach(timeMs -> points.add(LATEST.withTime(timeMs)));
            points.forEach(options -> check(archive, repository, options));
        });
    }

    /** Restores some points with filters that match one topic, nothing, or both. */
    String checkParts(Archive archive, SplittableRandom random) {
        Repository repository = archive.open().orElse(null);
        if (repository == null) {
            return DataSteps.SKIPPED;
        }
        Pattern nothing = Pattern.compile(world.prefix + LinkSteps.NOTHING);
        for (RestoreOptions point : List.of(LATEST, anyPoint(archive, random), anyPoint(archive, random))) {
            for (String topic : List.of("a", "b", "d")) {
                Pattern part = Pattern.compile(world.prefix + topic);
                check(archive, repository, point.withTopics(part));
                RestorePlan plan = plan(repository, point.withAnyTopicOf(List.of(part, nothing)));
                assertThat(Stream.concat(plan.problems().stream(), plan.omissions().stream()))
                        .anyMatch(line -> line.contains(nothing.pattern()));
            }
            assertThat(plan(repository, point.withTopics(nothing)).problems()).isNotEmpty();
        }
        return "done";
    }

    private static RestorePlan plan(Repository repository, RestoreOptions options) {
        return Restore.prepare(repository, new MemoryTarget(), options).plan();
    }

    private void check(Archive archive, Repository repository, RestoreOptions options) {
        MemoryTarget target = new MemoryTarget();
        Restore restore = Restore.prepare(repository, target, options);
        RestoreCheck check = new RestoreCheck(world, archive, restore.plan());
        if (check.checkPlan(options)) {
            restore.run();
            restore.plan()
                    .topics()
                    .forEach(topic ->
                            check.checkTopic(topic.sourceId(), topic.sourceName(), target.read(topic, world.group)));
        }
    }

    /** Restores under other names, sometimes with a crash and a second attempt, and deletes the result. */
    String restore(Archive archive, Side into, SplittableRandom random) {
        Repository repository = archive.open().orElse(null);
        if (repository == null) {
            return DataSteps.SKIPPED;
        }
        String scratch = "r" + random.nextInt(1_000_000) + ".";
        RestoreOptions options = (random.nextBoolean() ? anyPoint(archive, random) : LATEST).withScratchPrefix(scratch);
        int halfCalls = random.nextBoolean() ? random.nextInt(CRASH_RANGE) : Integer.MAX_VALUE;
        Fuse fuse = Fuse.never();
        RestorePlan plan;
        boolean survived;
        try (RestoreTarget target = RestoreTarget.connect(world.cluster(into).config())) {
            Restore restore = Restore.prepare(repository, fuse.guard(RestoreTarget.class, target, ""), options);
            plan = restore.plan();
            if (!new RestoreCheck(world, archive, plan).checkPlan(options)) {
                return "refused";
            }
            // Planning changes nothing, however many calls it makes.
            fuse.blowAfter(halfCalls);
            survived = fuse.survives(restore::run);
            if (!survived) {
                Restore.prepare(repository, target, options).run();
            }
        }
        List<Listing> restored = world.site(into).list(scratch + world.prefix);
        assertThat(restored).hasSameSizeAs(plan.topics());
        Map<UUID, List<Reading>> readings =
                NotYet.get(() -> new TopicReader(world.wire(into), scratch + world.group).read(restored));
        RestoreCheck check = new RestoreCheck(world, archive, plan);
        for (TopicPlan topic : plan.topics()) {
            Listing listing = restored.stream()
                    .filter(each -> each.name().equals(topic.destination().name()))
                    .findFirst()
                    .orElseThrow();
            check.checkTopic(topic.sourceId(), topic.sourceName(), Objects.requireNonNull(readings.get(listing.id())));
            assertThat(world.wire(into).delete(listing)).isEqualTo(Errors.NONE);
        }
        return survived ? "done" : "resumed";
    }

    private RestoreOptions anyPoint(Archive archive, SplittableRandom random) {
        return LATEST.withTime(anyTime(archive, random));
    }

    long anyTime(Archive archive, SplittableRandom random) {
        List<SiteModel.Moment> moments = world.model(archive.side).moments();
        return moments.get((int) (random.nextDouble() * moments.size())).timeMs();
    }
}
