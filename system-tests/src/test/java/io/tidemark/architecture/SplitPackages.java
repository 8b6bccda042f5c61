// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SliceRule;
import java.util.Set;

/**
 * The internal packages that use their owner and are used by it. They cannot be merged into it: other packages need some of their
 * types, and a public type in the owner would be permanent. As a slice, an owner includes these parts.
 */
final class SplitPackages implements SliceAssignment {
    private static final Set<String> PARTS = Set.of(
            "io.tidemark.client.consumer.internal.share",
            "io.tidemark.engine.broker.internal.config",
            "io.tidemark.engine.replication.internal",
            "io.tidemark.engine.runtime.internal.coordinator",
            "io.tidemark.engine.runtime.internal.tier",
            "io.tidemark.metadata.command.internal");

    static SliceRule ignoringUsesOfOwners(SliceRule rule) {
        for (String part : PARTS) {
            rule = rule.ignoreDependency(resideInAPackage(part), resideInAPackage(ownerOf(part)));
        }
        return rule;
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
        return type.getName().startsWith("io.tidemark.")
                ? SliceIdentifier.of(ownerOf(type.getPackageName()))
                : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
        return "packages with the parts that they cannot absorb";
    }

    private static String ownerOf(String name) {
        return PARTS.contains(name) ? name.substring(0, name.indexOf(".internal")) : name;
    }
}
