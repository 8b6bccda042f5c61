// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.util.List;

/** The guards of share groups, each disabled. The simulator's runs with a queue must detect every one. */
public final class ShareMutants {
    static final String GUARD = "shares";

    private static final String CORE = "group.share.";
    private static final String HOST = "request.share.";
    private static final String CLIENT = "io.tidemark.client.consumer.share.";
    private static final Site KEEPS_UNSEEN =
            new Site(CLIENT + "ShareSession", "hasWaitedTooLong", new Change.Returns(false));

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
                mutant("dead-letters-dropped", HOST + "DeadLetterBatch", "add", new Change.Returns(true)),
                mutant("partitions-out-of-turn", HOST + "ShareFetchCall", "putInTurn", new Change.Returns(null)),
                ofClient("leaders-out-of-turn", new Site(CLIENT + "ShareFetcher", "endTurn", new Change.Returns(null))),
                ofClient("unseen-records-kept", KEEPS_UNSEEN),
                // Giving records back would make up for the extra locks.
                ofClient(
                        "every-leader-locks",
                        new Site(CLIENT + "ShareFetcher", "hasTurn", new Change.Returns(true)),
                        KEEPS_UNSEEN));
    }

    private static Mutant ofClient(String name, Site... sites) {
        return new Mutant("share-" + name, GUARD, List.of(sites));
    }

    private static Mutant mutant(String name, String className, String method, Change change) {
        return new Mutant("share-" + name, GUARD, List.of(new Site("io.tidemark.engine." + className, method, change)));
    }
}
