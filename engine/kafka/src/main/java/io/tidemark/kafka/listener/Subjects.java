// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.Permission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * What the entries of one request are about, and how to refuse single ones.
 *
 * @param source the request's own collection of entries
 * @param refusal null if the request can only fail as a whole
 */
record Subjects(
        Collection<?> source, List<Entry> entries, @Nullable Refusal<Object, ApiMessage> refusal) {

    /** What decides whether an entry belongs in another cluster. */
    enum Kind {
        /** A topic. */
        TOPIC,
        /** The topics in which a group has offsets. */
        GROUP,
        /** Only a move of the whole cluster. */
        CLUSTER,
        /** Nothing: the entry is about this cluster's brokers. */
        LOCAL
    }

    /** @param permission what the request needs on the named resource; a caller without it gets its usual denial */
    record Subject(Kind kind, String name, Permission permission) {
        static final Subject CLUSTER = new Subject(Kind.CLUSTER, "", Permission.CLUSTER_DESCRIBE);
        static final Subject LOCAL = new Subject(Kind.LOCAL, "", Permission.CLUSTER_DESCRIBE);

        static Subject topic(String name, Permission permission) {
            return new Subject(Kind.TOPIC, name, permission);
        }

        static Subject group(String id) {
            return new Subject(Kind.GROUP, id, Permission.GROUP_DESCRIBE);
        }
    }

    record Entry(Object value, List<Subject> subjects) {}

    /** Adds the error of one entry to a response. */
    @FunctionalInterface
    interface Refusal<E, R> {
        void add(R response, E entry, short code, @Nullable String message);
    }

    /** For a request that can only fail as a whole. */
    static Subjects whole(Stream<Subject> subjects) {
        return new Subjects(List.of(), List.of(new Entry("", subjects.toList())), null);
    }

    static <E, R> Subjects each(
            Collection<E> source, Function<E, Subject> subject, Class<R> responseType, Refusal<E, R> refusal) {
        return eachOfMany(source, entry -> List.of(subject.apply(entry)), responseType, refusal);
    }

    @SuppressWarnings("unchecked") // The refusal gets only the values of these entries.
    static <E, R> Subjects eachOfMany(
            Collection<E> source, Function<E, List<Subject>> subjects, Class<R> responseType, Refusal<E, R> refusal) {
        List<Entry> entries = new ArrayList<>();
        source.forEach(entry -> entries.add(new Entry(entry, subjects.apply(entry))));
        return new Subjects(
                source,
                entries,
                (response, entry, code, message) -> refusal.add(responseType.cast(response), (E) entry, code, message));
    }

    Stream<Subject> all() {
        return entries.stream().flatMap(entry -> entry.subjects.stream());
    }

    /** Takes entries out of the request. */
    void remove(List<Entry> refused) {
        Set<Object> values = Collections.newSetFromMap(new IdentityHashMap<>());
        refused.forEach(entry -> values.add(entry.value));
        source.removeIf(values::contains);
    }
}
