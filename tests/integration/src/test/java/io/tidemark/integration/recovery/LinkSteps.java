// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;

import io.tidemark.client.TidemarkException;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorPatterns;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What an operator does with a link that is not switching. Each step returns its outcome. */
final class LinkSteps {
    /** With the prefix of a history, a filter that matches no topic and no group. */
    static final String NOTHING = "nothing";

    private static final int SYNC_INTERVAL_MS = 10_000;
    private static final long WAKE_MS = 300;

    private final World world;
    private final DataSteps data;

    LinkSteps(World world, DataSteps data) {
        this.world = world;
        this.data = data;
    }

    void create(Side target) {
        Link link = new Link(world.prefix + "link", target);
        link.description = world.mirrors(link)
                .create(MirrorSpec.newBuilder()
                        .setName(link.name)
                        .setSource(world.site(link.source()).linkAddress())
                        .addTopics(world.prefix + ".*")
                        .addGroups(world.group)
                        .setSyncIntervalMs(SYNC_INTERVAL_MS)
                        .build());
        link.sinceMs = System.currentTimeMillis();
        world.links.add(link);
    }

    String run(Step step) {
        String name = world.name(step);
        Link link = world.linkOf(name);
        boolean mayFilter = step.kind() == Step.Kind.FILTER
                && link.pending == null
                && link.row().getPhase() == MIRROR_PHASE_FAILED_OVER;
        if (!world.isUp(link.target) || !(link.isSteady() || mayFilter)) {
            return DataSteps.SKIPPED;
        }
        boolean mirrored = link.description.getTopicsList().contains(name);
        AlterMirrorRequest.Builder change = AlterMirrorRequest.newBuilder();
        return switch (step.kind()) {
            case CATCH_UP -> catchUp(link);
            case REPAIR -> repair(link);
            case PAUSE -> alter(link, change.setPaused(true));
            case PAUSE_TOPIC -> mirrored ? alter(link, change.addPauseTopics(name)) : DataSteps.SKIPPED;
            case RESUME ->
                alter(
                        link,
                        mirrored && !link.row().getPaused() && step.seed() % 2 == 0
                                ? change.addResumeTopics(name)
                                : change.setPaused(false));
            case FILTER -> link.name.equals(name) ? DataSteps.SKIPPED : filter(link, name, step.seed() % 2 == 0);
            case SELECT_TOPICS -> link.name.equals(name) ? DataSteps.SKIPPED : selectTopics(link, step.seed());
            case SELECT_GROUPS -> selectGroups(link, step.seed());
            case SPLIT -> mirrored ? split(link, name) : DataSteps.SKIPPED;
            default -> throw new IllegalArgumentException(step.toString());
        };
    }

    /** The coordinator's own changes can make a request fail with a conflict, which asks for a retry. */
    static <T> T retrying(Supplier<T> request) {
        return NotYet.get(() -> {
            try {
                return request.get();
            } catch (TidemarkException e) {
                NotYet.unless(e.code() != ERROR_CODE_INVALID_UPDATE_VERSION, String.valueOf(e.getMessage()));
                throw e;
            }
        });
    }

    private String alter(Link link, AlterMirrorRequest.Builder change) {
        retrying(() -> world.mirrors(link).alter(change.setName(link.name).build()));
        return "done";
    }

    /** Deselects a topic with one of the two filters, or selects it again. */
    private String filter(Link link, String name, boolean byExclusion) {
        MirrorSpec spec = link.row().getSpec();
        Set<String> excluded = new TreeSet<>(spec.getExcludeTopicsList());
        String included = spec.getTopics(0);
        boolean selected = link.selects(name);
        if (!selected) {
            excluded.remove(name);
            included = world.prefix + ".*";
        } else if (byExclusion) {
            excluded.add(name);
        } else {
            included = world.prefix + "[^" + name.substring(world.prefix.length()) + "].*";
        }
        try {
            alter(
                    link,
                    AlterMirrorRequest.newBuilder()
                            .setTopics(MirrorPatterns.newBuilder().addPatterns(included))
                            .setExcludeTopics(MirrorPatterns.newBuilder().addAllPatterns(excluded)));
        } catch (TidemarkException e) {
            if (!link.isUnfenced() || e.code() != ERROR_CODE_INVALID_REQUEST) {
                throw e;
            }
            return "refused";
        }
        return selected ? "deselected" : "selected";
    }

    /** Selects no topic, all of them beside a filter that matches nothing, or simply all. */
    private String selectTopics(Link link, int seed) {
        List<String> patterns = choose(world.prefix + ".*", seed);
        alter(
                link,
                AlterMirrorRequest.newBuilder()
                        .setTopics(MirrorPatterns.newBuilder().addAllPatterns(patterns)));
        return List.of("none", "all and nothing", "all").get(seed % 3);
    }

    private String selectGroups(Link link, int seed) {
        List<String> patterns = choose(world.group, seed);
        alter(
                link,
                AlterMirrorRequest.newBuilder()
                        .setGroups(MirrorPatterns.newBuilder().addAllPatterns(patterns)));
        return List.of("none", "all and nothing", "all").get(seed % 3);
    }

    private List<String> choose(String all, int seed) {
        String nothing = world.prefix + NOTHING;
        return List.of(List.of(nothing), List.of(all, nothing), List.of(all)).get(seed % 3);
    }

    private String split(Link link, String name) {
        if (link.name.equals(name)) {
            return DataSteps.SKIPPED;
        }
        Link part = new Link(name, link.target);
        part.description = retrying(() -> world.mirrors(link).split(link.name, name, List.of(name)));
        part.sinceMs = System.currentTimeMillis();
        world.links.add(part);
        return "done";
    }

    /** Links synchronize rarely to save CPU time, and any change of a link makes it synchronize at once. */
    void wake(Link link) {
        if (world.isUp(link.target) && link.isSteady()) {
            alter(link, AlterMirrorRequest.newBuilder().setThrottleBytesPerS(0));
        }
    }

    String catchUp(Link link) {
        if (!world.bothUp() || !link.isSteady()) {
            return DataSteps.SKIPPED;
        }
        AtomicLong wakeMs = new AtomicLong();
        AtomicInteger wakes = new AtomicInteger();
        NotYet.await(() -> {
            new Checks(world).run();
            try {
                new MirrorCheck(world).requireCaughtUp(link);
            } catch (NotYet behind) {
                if (System.currentTimeMillis() >= wakeMs.get()) {
                    wake(link);
                    // A change voids the synchronization in flight, so the pauses must outgrow the slowest one.
                    wakeMs.set(System.currentTimeMillis() + (WAKE_MS << wakes.getAndIncrement()));
                }
                throw behind;
            }
        });
        return "done";
    }

    /** Does what the manual advises for a link that reports problems, and waits until it has caught up. */
    String repair(Link link) {
        if (!world.bothUp() || !link.isSteady()) {
            return DataSteps.SKIPPED;
        }
        if (link.row().getPaused() || link.row().getPausedTopicsCount() > 0) {
            alter(link, AlterMirrorRequest.newBuilder().setPaused(false));
        }
        catchUp(link);
        String outcome = "nothing to do";
        for (Topic copy : List.copyOf(world.model(link.target).topics.values())) {
            if (link.stopped().contains(copy.name())
                    || link.reports(copy.name(), MIRROR_PROBLEM_KIND_SOURCE_RECREATED)) {
                retrying(() -> world.mirrors(link)
                        .submit(SwitchMirrorRequest.newBuilder()
                                .setName(link.name)
                                .setKind(MIRROR_SWITCH_RESYNC)
                                .addTopics(copy.name())
                                .setExecute(true)
                                .build()));
                world.tally.add("resync");
                outcome = "done";
            } else if (link.reports(copy.name(), MIRROR_PROBLEM_KIND_NAME_CLASH)
                    && copy.listing().state() == TOPIC_STATE_READ_ONLY) {
                data.delete(link.target, copy);
                outcome = "done";
            }
        }
        if (outcome.equals("done")) {
            catchUp(link);
        }
        return outcome;
    }
}
