// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.lang.reflect.Executable;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Production code behaves the same under every locale, default charset and language of system messages. */
final class LocaleRules {
    /** JDK methods that use a default although no overload differs by just a Locale or Charset parameter. */
    private static final Pattern ALWAYS_DEFAULT = Pattern.compile(
            "java.lang.String.formatted|java.util.Locale.getDefault|java.nio.charset.Charset.defaultCharset"
                    + "|java.text.(Decimal|Message)Format.*|java.util.Scanner.*|.*getLocalizedMessage");

    private static final Pattern TEXT_MATCH = Pattern.compile(
            "java.lang.String.(contains|startsWith|endsWith|equals.*|matches)|java.util.regex.Pattern.match.*");
    private static final Pattern SYSTEM_TEXT = Pattern.compile(
            ".*(Exception|Error|Throwable).(getMessage|getReason|toString)|io.grpc.Status.getDescription|.*strerror");

    /**
     * CheckedOutput compares with an error that it provokes itself, and Shortage with the C library's own translations. JsonInput
     * reads Gson's untranslated message.
     */
    private static final Set<String> EXEMPT = Set.of("CheckedOutput", "JsonInput", "Shortage");

    @ArchTest
    static final ArchRule nothingUsesTheDefaultLocaleOrCharset =
            noAccess("use the default locale or charset", LocaleRules::usesDefault);

    /** Approximate: it finds a comparison on the line that reads the message or the line after it. */
    @ArchTest
    static final ArchRule nothingMatchesTheTextOfAnException =
            noAccess("match an exception's message, which the C library translates", LocaleRules::matchesSystemText);

    private LocaleRules() {}

    private static ArchRule noAccess(String description, Predicate<JavaAccess<?>> isForbidden) {
        return ArchRuleDefinition.noClasses()
                .should()
                .accessTargetWhere(DescribedPredicate.describe(description, isForbidden));
    }

    private static boolean usesDefault(JavaAccess<?> access) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)
                || !name(access).startsWith("java.")) {
            return false;
        }
        // The methods of Files default to UTF-8.
        return ALWAYS_DEFAULT.matcher(name(access)).matches()
                || (!target.getOwner().isEquivalentTo(Files.class) && hasExplicitOverload(target));
    }

    private static boolean hasExplicitOverload(CodeUnitAccessTarget target) {
        List<String> used =
                target.getRawParameterTypes().stream().map(JavaClass::getName).toList();
        Class<?> owner = target.getOwner().reflect();
        Stream<? extends Executable> overloads = target.getName().equals("<init>")
                ? Stream.of(owner.getConstructors())
                : Stream.of(owner.getMethods())
                        .filter(method -> method.getName().equals(target.getName()));
        return overloads
                .filter(overload -> overload.getParameterCount() == used.size() + 1)
                .anyMatch(overload -> Stream.of(overload.getParameterTypes())
                        .filter(type -> type != Locale.class && type != Charset.class)
                        .map(Class::getName)
                        .toList()
                        .equals(used));
    }

    private static boolean matchesSystemText(JavaAccess<?> access) {
        return !EXEMPT.contains(access.getOriginOwner().getSimpleName())
                && TEXT_MATCH.matcher(name(access)).matches()
                && access.getOrigin().getMethodCallsFromSelf().stream()
                        .filter(read -> SYSTEM_TEXT.matcher(name(read)).matches())
                        .map(read -> access.getLineNumber() - read.getLineNumber())
                        .anyMatch(distance -> distance == 0 || distance == 1);
    }

    private static String name(JavaAccess<?> access) {
        return access.getTargetOwner().getName() + "." + access.getName();
    }
}
