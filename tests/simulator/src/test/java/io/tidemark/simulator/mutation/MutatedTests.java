// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a deterministic test of the engine or the quorum on mutated production code. */
final class MutatedTests {
    private static final Path INTERACTIONS = Path.of("../../engine/core/src/test/resources/replication");
    private static final String SCRIPT = "io.tidemark.engine.replication.InteractionScript";
    private static final List<Path> TEST_CLASSES = List.of(
            Path.of("../../engine/core/target/test-classes"),
            Path.of("../../engine/broker/target/test-classes"),
            Path.of("../../metadata-quorum/target/test-classes"));

    private MutatedTests() {}

    static ClassLoader loader(Mutant mutant) {
        return new MutantClassLoader(mutant, TEST_CLASSES);
    }

    static boolean passes(Mutant mutant, String test) throws IOException, ReflectiveOperationException {
        return passes(loader(mutant), test);
    }

    /** {@code test} is an interaction file, or {@code package.Class#method} below {@code io.tidemark}. */
    static boolean passes(ClassLoader loader, String test) throws IOException, ReflectiveOperationException {
        return test.endsWith(".txt") ? interactionPasses(loader, test) : methodPasses(loader, test.split("#", 2));
    }

    private static boolean interactionPasses(ClassLoader loader, String file)
            throws IOException, ReflectiveOperationException {
        List<String> lines = Files.readAllLines(INTERACTIONS.resolve(file));
        Method run = Class.forName(SCRIPT, true, loader).getDeclaredMethod("run", List.class);
        run.setAccessible(true);
        try {
            return run.invoke(null, lines).equals(String.join("\n", lines) + "\n");
        } catch (InvocationTargetException broken) {
            return false;
        }
    }

    private static boolean methodPasses(ClassLoader loader, String[] name) throws ReflectiveOperationException {
        Class<?> type = Class.forName("io.tidemark." + name[0], true, loader);
        Method method = Stream.of(type.getDeclaredMethods())
                .filter(candidate -> candidate.getName().equals(name[1]))
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(String.join("#", name)));
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectMethod(type, method))
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .build(),
                        listener);
        assertThat(listener.getSummary().getTestsStartedCount())
                .as("tests run for %s", method)
                .isPositive();
        return listener.getSummary().getTotalFailureCount() == 0;
    }
}
