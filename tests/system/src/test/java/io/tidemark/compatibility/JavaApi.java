// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The signatures of the types that the manual shows. Generated classes are covered by their proto definitions. */
final class JavaApi {
    /** Under {@code io.tidemark}. After a {@code #} are the promised methods, if not all are. */
    private static final String PROMISED = """
            client.TidemarkException client.Outcome client.TopicPartition
            client.metadata.ClientConfig client.metadata.ClientProperties
            client.admin.Admin client.admin.GroupAdmin client.admin.GroupLag
            client.admin.SecurityAdmin client.admin.MirrorAdmin
            client.producer.Producer client.producer.TransactionalProducer
            client.producer.ProducerRecord client.producer.RecordMetadata
            client.consumer.Consumer client.consumer.GroupConsumer client.consumer.ShareConsumer
            client.consumer.ConsumerRecord client.consumer.ShareRecord client.consumer.Acknowledgement
            client.consumer.OffsetAndMetadata client.consumer.RebalanceListener client.consumer.ConsumerGroupMetadata
            client.serialization.Serde client.serialization.TypedProducer client.serialization.TypedConsumer
            client.serialization.TypedRecord client.serialization.DeserializationException
            security.Acls testkit.EmbeddedCluster diagnostics.Diagnostics#report engine.log.chronicle.SegmentCycle
            backup.store.ObjectStores#open backup.store.ObjectStore backup.store.StoreProvider
            backup.run.Backup#create#runOnce#follow#stop backup.run.BackupOptions#defaults backup.run.BackupProgress
            backup.source.BackupSource backup.repository.Repository#open
            backup.repository.Verification#run backup.repository.Repair#run backup.repository.Prune#run
            backup.restore.Restore#prepare backup.restore.RestoreTarget#connect backup.restore.RestoreDrill#run
            """;

    /** Users implement these, so they cannot gain an abstract method. */
    private static final Set<String> IMPLEMENTED =
            Set.of("RebalanceListener", "Serde", "ObjectStore", "StoreProvider", "BackupSource");

    private JavaApi() {}

    static Surface promised() throws ClassNotFoundException {
        Surface surface = new Surface();
        for (String entry : PROMISED.strip().split("\\s+", -1)) {
            List<String> words = List.of(entry.split("#", -1));
            Class<?> type = Class.forName("io.tidemark." + words.get(0), false, JavaApi.class.getClassLoader());
            Set<String> members = surface.of(type.getName());
            describe(type, members);
            if (words.size() > 1) {
                members.removeIf(member -> words.stream().skip(1).noneMatch(name -> member.contains(" " + name + "(")));
            }
        }
        return surface;
    }

    static List<Class<?>> classes(Path checkout, String module) throws IOException, ClassNotFoundException {
        Path root = checkout.resolve(module).resolve("target/classes");
        List<Class<?>> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (String file :
                    files.map(path -> root.relativize(path).toString()).toList()) {
                if (file.endsWith(".class")) {
                    classes.add(Class.forName(
                            file.replace(".class", "").replace('/', '.'), false, JavaApi.class.getClassLoader()));
                }
            }
        }
        return classes;
    }

    private static void describe(Class<?> type, Set<String> members) {
        boolean implemented = IMPLEMENTED.contains(type.getSimpleName());
        if (implemented && type.isInterface() && !type.isSealed()) {
            members.add("can be implemented");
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
                .filter(method -> implemented && Modifier.isAbstract(method.getModifiers()))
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

    /** The manual shows no deprecated member. */
    private static <M extends Member & AnnotatedElement> Stream<M> visible(M[] members) {
        return Arrays.stream(members)
                .filter(member -> !member.isSynthetic()
                        && isVisible(member.getModifiers())
                        && !member.isAnnotationPresent(Deprecated.class));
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
