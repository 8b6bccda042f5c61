// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public and protected signatures of the libraries, outside their {@code internal} packages. Generated classes are covered by
 * their proto definitions.
 */
final class JavaApi {
    private static final List<String> MODULES = List.of(
            "proto",
            "pki",
            "tls",
            "metadata-quorum",
            "engine",
            "client",
            "diagnostics",
            "console",
            "backup",
            "backup-stores",
            "tier",
            "mirror",
            "kafka",
            "testkit");

    private static final Pattern UNLISTED = Pattern.compile("io\\.tidemark\\.v1|.*\\.internal(\\..*)?");

    private JavaApi() {}

    static Surface of(Path checkout) throws IOException, ClassNotFoundException {
        Surface surface = new Surface();
        try (URLClassLoader loader = withStores(checkout)) {
            for (String module : MODULES) {
                for (Class<?> type : classes(checkout, module, loader)) {
                    if (isExported(type)
                            && !UNLISTED.matcher(type.getPackageName()).matches()) {
                        describe(type, surface.of(type.getName()));
                    }
                }
            }
        }
        return surface;
    }

    /** The cloud stores are on no module's class path, so they are loaded from the distribution. */
    private static URLClassLoader withStores(Path checkout) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(checkout.resolve("cli/target/tidemark/lib/stores"))) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), JavaApi.class.getClassLoader());
    }

    static List<Class<?>> classes(Path checkout, String module) throws IOException, ClassNotFoundException {
        return classes(checkout, module, JavaApi.class.getClassLoader());
    }

    private static List<Class<?>> classes(Path checkout, String module, ClassLoader loader)
            throws IOException, ClassNotFoundException {
        Path root = checkout.resolve(module).resolve("target/classes");
        List<Class<?>> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (String file :
                    files.map(path -> root.relativize(path).toString()).toList()) {
                if (file.endsWith(".class")) {
                    classes.add(Class.forName(file.replace(".class", "").replace('/', '.'), false, loader));
                }
            }
        }
        return classes;
    }

    private static void describe(Class<?> type, Set<String> members) {
        boolean extensible = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
        if (extensible) {
            members.add(type.isInterface() ? "can be implemented" : "can be extended");
        }
        visible(type.getDeclaredConstructors())
                .forEach(constructor -> members.add(access(constructor) + "new" + parameters(constructor)));
        hierarchy(type).forEach(owner -> {
            if (owner != type && owner != Object.class && isExported(owner)) {
                members.add("is a " + name(owner));
            }
            if (owner.getName().startsWith("io.tidemark.")) {
                visible(owner.getDeclaredFields())
                        .forEach(field ->
                                members.add(access(field) + name(field.getGenericType()) + " " + field.getName()));
                visible(owner.getDeclaredMethods())
                        .filter(method ->
                                !Set.of("equals", "hashCode", "toString").contains(method.getName()))
                        .forEach(method -> members.add(access(method) + name(method.getGenericReturnType()) + " "
                                + method.getName() + parameters(method)));
            }
        });
        visible(type.getMethods())
                .filter(method -> extensible && Modifier.isAbstract(method.getModifiers()))
                .forEach(method -> members.add(Surface.REQUIRED + method.getName() + parameters(method)));
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        Stream<Class<?>> parents =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(type), parents.flatMap(JavaApi::hierarchy));
    }

    private static boolean isExported(Class<?> type) {
        return isVisible(type.getModifiers())
                && (type.getEnclosingClass() == null || isExported(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static <M extends Member> Stream<M> visible(M[] members) {
        return Arrays.stream(members).filter(member -> !member.isSynthetic() && isVisible(member.getModifiers()));
    }

    private static String access(Member member) {
        return (Modifier.toString(member.getModifiers() & (Modifier.PROTECTED | Modifier.STATIC)) + " ").stripLeading();
    }

    private static String parameters(Executable executable) {
        String thrown = names(executable.getGenericExceptionTypes());
        return "(" + names(executable.getGenericParameterTypes()) + ")" + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(JavaApi::name).collect(Collectors.joining(", "));
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("io\\.tidemark\\.|java\\.(lang|util)\\.", "");
    }
}
