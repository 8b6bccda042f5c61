// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import java.util.function.Function;
import java.util.function.Supplier;

/** What a {@link SwitchMachine} does next: it waits for the response to one request, or has ended with a result. */
public sealed interface Next<T> {
    /** Nothing is left to do in this attempt. */
    record End<T>(T result) implements Next<T> {}

    /** A request to execute. Its response goes to {@link SwitchMachine#onResponse}, and its failure ends the attempt. */
    record Ask<R, T>(SwitchRequest<R> request, Function<R, Next<T>> then) implements Next<T> {}

    /** Ends the attempt. */
    static <T> Next<T> end(T result) {
        return new End<>(result);
    }

    /** Continues with the response to a request. */
    static <R, T> Next<T> ask(SwitchRequest<R> request, Function<R, Next<T>> then) {
        return new Ask<>(request, then);
    }

    /** Continues once a request has succeeded. */
    static <T> Next<T> after(SwitchRequest<?> request, Supplier<Next<T>> then) {
        return ask(request, unused -> then.get());
    }
}
