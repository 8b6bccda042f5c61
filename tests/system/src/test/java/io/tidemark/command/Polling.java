// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** How this module's tests wait for a condition. */
public final class Polling {
    private Polling() {}

    /** Polls on the test's thread for up to a minute. Exceptions of other threads, such as a killed node's, do not end the wait. */
    public static ConditionFactory await() {
        return Awaitility.await()
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1));
    }
}
