// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.lang.reflect.Field;

/** The private fields of Ratis' objects, for the workarounds that have no API. A missing field is a {@link LinkageError}. */
final class RatisFields {
    private RatisFields() {}

    static Object get(Object owner, String name) {
        try {
            return field(owner, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    static void set(Object owner, String name, Object value) {
        try {
            field(owner, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static LinkageError unsupported(ReflectiveOperationException cause) {
        return new LinkageError("this version of Apache Ratis is not supported", cause);
    }
}
