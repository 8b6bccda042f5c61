// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/** Limits of admin and group requests. They keep a small request from producing a response that exhausts the heap. */
public final class ControlLimits {
    /** Most topics or partitions that one request may list. */
    public static final int ENTRIES_MAX = 100_000;

    /** Most configs that one request may change. */
    public static final int CONFIGS_MAX = 100;

    /** Most characters of a group, member or instance id, or of a topic name in a request. */
    public static final int NAME_MAX_CHARS = 255;

    /** Most characters of a transactional id. Those of Flink and Streams are longer than the names that they contain. */
    public static final int TRANSACTIONAL_ID_MAX_CHARS = 1_024;

    private ControlLimits() {}

    /** Throws {@link RejectedRequestException} if the count exceeds the limit. */
    public static void check(long count, int limit, String what) {
        if (count > limit) {
            throw RejectedRequestException.invalid(
                    "TOO_LARGE", "the request has " + count + " " + what + "; the limit is " + limit);
        }
    }
}
