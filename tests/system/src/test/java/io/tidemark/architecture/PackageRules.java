// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.Map;
import java.util.Set;

/** A package for one or two types only forces them to be public. */
final class PackageRules {
    private static final int TYPES_MIN = 3;

    /** These were released at this size. */
    private static final Set<String> RELEASED = Set.of(
            "io.tidemark.chaos.backup",
            "io.tidemark.chaos.gray",
            "io.tidemark.chaos.tier",
            "io.tidemark.engine.drill",
            "io.tidemark.engine.quota",
            "io.tidemark.engine.request.transaction",
            "io.tidemark.engine.transport.pending",
            "io.tidemark.metadata.recovery",
            "io.tidemark.mirror",
            "io.tidemark.rate",
            "io.tidemark.socket",
            "io.tidemark.testcontainers");

    private PackageRules() {}

    @ArchTest
    static void noUnreleasedPackageHasFewerThanThreeTypes(JavaClasses classes) {
        Map<String, Long> types = classes.stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"))
                .collect(groupingBy(JavaClass::getPackageName, counting()));

        assertThat(types.keySet())
                .filteredOn(name -> types.get(name) < TYPES_MIN && !RELEASED.contains(name))
                .as("packages with one or two types; move those beside their users")
                .isEmpty();
    }
}
