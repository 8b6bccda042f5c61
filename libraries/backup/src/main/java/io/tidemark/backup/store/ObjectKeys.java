// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Argument checks shared by all stores. A key is at most 512 characters of segments joined by {@code /}. A segment has
 * ASCII letters, digits, {@code _}, {@code -} and inner dots. No key can therefore refer to anything outside the store.
 */
public final class ObjectKeys {
    private static final int LENGTH_MAX = 512;
    private static final Pattern SEGMENT = Pattern.compile("[\\w-]([\\w.-]*[\\w-])?");

    private ObjectKeys() {}

    public static boolean isValid(String key) {
        return key.length() <= LENGTH_MAX && Arrays.stream(key.split("/", -1)).allMatch(SEGMENT.asMatchPredicate());
    }

    public static void check(String key) {
        require(isValid(key), "Invalid object key '" + key + "'");
    }

    public static void checkCreate(String key, byte[] content) {
        check(key);
        require(content.length <= ObjectStore.BYTES_MAX, key + " exceeds " + ObjectStore.BYTES_MAX + " bytes");
    }

    public static void checkRange(String key, long offset, int length) {
        check(key);
        require(
                length > 0 && length <= ObjectStore.BYTES_MAX && offset >= 0 && offset <= Long.MAX_VALUE - length,
                "Invalid range of " + key + ": " + length + " bytes at " + offset);
    }

    public static void checkList(String prefix, int limit) {
        require(isValid(prefix + "x"), "Invalid key prefix '" + prefix + "'");
        require(limit > 0 && limit <= ObjectStore.PAGE_MAX, "A page holds 1 to " + ObjectStore.PAGE_MAX + " objects");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
