// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands in for {@code kill -9} of a command: from a chosen call on, nothing that it does reaches its store or cluster. */
final class Fuse {
    private static final Set<String> LOCAL_CALLS =
            Set.of("close", "onRetry", "refusesConditionalWrites", "keepsDeletedVersions", "keepsDeletedData");

    private final AtomicInteger left;

    /** Each call counts twice, because it can fail before or after it takes effect. */
    Fuse(int halfCalls) {
        this.left = new AtomicInteger(halfCalls);
    }

    static Fuse never() {
        return new Fuse(Integer.MAX_VALUE);
    }

    /** Counts the calls from now on. */
    void blowAfter(int halfCalls) {
        left.set(halfCalls);
    }

    /** {@code location} replaces a store's, by which a cluster tells repositories apart. */
    <T> T guard(Class<T> type, T target, String location) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("location")) {
                        return location;
                    }
                    boolean remote = !LOCAL_CALLS.contains(method.getName());
                    try {
                        burn(remote);
                        Object result = method.invoke(target, arguments);
                        burn(remote);
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private void burn(boolean remote) {
        if (remote && left.decrementAndGet() < 0) {
            throw new IllegalStateException("killed");
        }
    }

    /** Returns false if the command was killed. */
    boolean survives(Runnable command) {
        try {
            command.run();
            return true;
        } catch (RuntimeException e) {
            if (left.get() >= 0) {
                throw e;
            }
            return false;
        }
    }
}
