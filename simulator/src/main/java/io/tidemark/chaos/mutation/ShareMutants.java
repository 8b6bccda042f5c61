// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mutation;

import java.util.List;

/** The guards of share groups, each disabled. The simulator's runs with a queue must detect every one. */
public final class ShareMutants {
    static final String GUARD = "shares";

    private static final String CORE = "group.internal.share.";
    private static final String HOST = "request.internal.share.";

    private ShareMutants() {}

    /** All of them. */
    public static List<Mutant> all() {
        return List.of(
                mutant(
                        "acknowledged-before-the-commit",
                        HOST + "ShareFetchCall",
                        "hasCommitted",
                        new Change.CallReturns("isCommitted", true)),
                mutant("locks-expire-at-once", CORE + "Window", "deadlineMs", new Change.Returns(0L)),
                mutant("locks-never-expire", CORE + "SharePartition", "expireLocks", new Change.Returns(null)),
                mutant("leaders-unfenced", "group.ShareOffsets", "isOlder", new Change.Returns(false)),
                mutant("truncation-ignored", CORE + "LogHistory", "commonEnd", new Change.Returns(Long.MAX_VALUE)),
                mutant("dead-letters-dropped", HOST + "DeadLetterBatch", "add", new Change.Returns(true)));
    }

    private static Mutant mutant(String name, String className, String method, Change change) {
        return new Mutant("share-" + name, GUARD, List.of(new Site("io.tidemark.engine." + className, method, change)));
    }
}
