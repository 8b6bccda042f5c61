// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.stream.Stream;

/** Packages named {@code internal} are outside the compatibility promise, so nothing inside the promise may expose them. */
final class InternalRules {
    @ArchTest
    static final ArchRule noSupportedSignatureNamesAnInternalType = classes()
            .that()
            .resideOutsideOfPackages(
                    "..internal..", "io.tidemark.cli..", "io.tidemark.chaos..", "io.tidemark.benchmarks..")
            .should(new ArchCondition<>("keep internal types out of their public and protected signatures") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    if (isExported(type)) {
                        signatureTypes(type)
                                .filter(used -> used.getName().startsWith("io.tidemark."))
                                .filter(used -> List.of(used.getPackageName().split("\\.", -1))
                                        .contains("internal"))
                                .forEach(used -> events.add(SimpleConditionEvent.violated(
                                        type, type.getName() + " exposes " + used.getName())));
                    }
                }
            });

    private InternalRules() {}

    private static Stream<JavaClass> signatureTypes(JavaClass type) {
        Stream<JavaType> parents = Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream());
        Stream<JavaClass> members = type.getMembers().stream()
                .filter(InternalRules::isVisible)
                .flatMap(member -> member.getAllInvolvedRawTypes().stream());
        return Stream.concat(parents.flatMap(parent -> parent.getAllInvolvedRawTypes().stream()), members);
    }

    private static boolean isExported(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(InternalRules::isExported).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
