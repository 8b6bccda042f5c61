// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Searches for the first seed that kills a mutant. The simulation runs in the mutant's class loader, so it is loaded by
 * name. Its entry point, {@code SeedCheck}, maps a seed to the violation that it causes, or to null.
 */
public final class MutantHunt {
    /** The guard of the mutants that need two sites. */
    static final String SITES = "sites";

    private static final String SITE_CHECK = "io.tidemark.simulator.simulation.SiteSeedCheck";
    private static final String CHECK = "io.tidemark.simulator.simulation.SeedCheck";
    private static final String TRANSACTION_CHECK = "io.tidemark.simulator.simulation.TransactionSeedCheck";
    private static final String QUEUE_CHECK = "io.tidemark.simulator.simulation.QueueSeedCheck";
    private static final String RETRACTION_CHECK = "io.tidemark.simulator.simulation.RetractionSeedCheck";
    private static final String SWITCH_CHECK = "io.tidemark.simulator.simulation.SwitchSimulation";

    private final Mutant mutant;
    private final LongFunction<@Nullable String> check;

    /**
     * The result of a seed search.
     *
     * @param seeds the number of seeds run, whether or not the mutant was killed
     * @param killedBy the violation; null if the mutant survived
     */
    public record Result(
            Mutant mutant, long seeds, @Nullable String killedBy) {}

    /** Reloads everything for the mutant. */
    public MutantHunt(Mutant mutant) {
        this.mutant = mutant;
        this.check = load(
                new MutantClassLoader(mutant),
                switch (mutant.guard()) {
                    case TransactionMutants.GUARD -> TRANSACTION_CHECK;
                    case ShareMutants.GUARD -> QUEUE_CHECK;
                    case SwitchMutants.GUARD -> SWITCH_CHECK;
                    case RetractionMutants.GUARD -> RETRACTION_CHECK;
                    case SITES -> SITE_CHECK;
                    default -> CHECK;
                });
    }

    static LongFunction<@Nullable String> load(ClassLoader loader) {
        return load(loader, CHECK);
    }

    // The class implements the interface, which comes from the platform in both loaders.
    @SuppressWarnings("unchecked")
    static LongFunction<@Nullable String> load(ClassLoader loader, String className) {
        try {
            return Class.forName(className, true, loader)
                    .asSubclass(LongFunction.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException broken) {
            throw new IllegalStateException("the simulation cannot be loaded for a mutant", broken);
        }
    }

    /** Runs consecutive seeds of the common schedule until one causes a violation. */
    public Result run(long first, long count) {
        for (long seed = first; seed < first + count; seed++) {
            String broken = check.apply(seed);
            if (broken != null) {
                return new Result(mutant, seed - first + 1, broken);
            }
        }
        return new Result(mutant, count, null);
    }

    /** Runs the given seeds until one causes a violation. Unlike {@link #run}, it then reports that seed instead of a count. */
    Result among(List<Long> seeds) {
        for (long seed : seeds) {
            String broken = check.apply(seed);
            if (broken != null) {
                return new Result(mutant, seed, broken);
            }
        }
        return new Result(mutant, seeds.size(), null);
    }

    /** Runs one seed and returns its violation, or null. */
    public @Nullable String seed(long seed) {
        return check.apply(seed);
    }
}
