// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.mirror.sync.switches.Next;
import io.tidemark.mirror.sync.switches.SwitchMachine;
import io.tidemark.mirror.sync.switches.SwitchRequest;
import io.tidemark.mirror.sync.switches.SwitchRequest.Commit;
import io.tidemark.mirror.sync.switches.SwitchRequest.Done;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a {@link SwitchMachine} on the calling thread, with a blocking call for each kind of request. */
final class SwitchCalls {
    private final TargetCluster target;
    private final Map<Class<?>, Function<Object, ?>> calls = new HashMap<>();

    SwitchCalls(TargetCluster target) {
        this.target = target;
        onDone(Commit.class, commit -> target.submit(commit.change().toBuilder()));
    }

    <R, Q extends SwitchRequest<R>> SwitchCalls on(Class<Q> kind, Function<Q, R> call) {
        calls.put(kind, request -> call.apply(kind.cast(request)));
        return this;
    }

    <Q extends SwitchRequest<Done>> SwitchCalls onDone(Class<Q> kind, Consumer<Q> call) {
        return on(kind, request -> {
            call.accept(request);
            return Done.DONE;
        });
    }

    /** Makes one attempt, and returns its result. The first call that fails ends it. */
    <T> T run(Function<SwitchMachine, Next<T>> input) {
        SwitchMachine machine =
                new SwitchMachine(target.image(), target.broker().clock().wallMs());
        Next<T> next = input.apply(machine);
        while (next instanceof Next.Ask<?, T> asked) {
            next = execute(machine, asked);
        }
        return ((Next.End<T>) next).result();
    }

    // Only on() adds calls, and it ties the response to the kind of request.
    @SuppressWarnings("unchecked")
    private <R, T> Next<T> execute(SwitchMachine machine, Next.Ask<R, T> asked) {
        Class<?> kind = asked.request().getClass();
        R response = (R) Objects.requireNonNull(calls.get(kind), kind::getName).apply(asked.request());
        return machine.onResponse(
                asked, response, target.image(), target.broker().clock().wallMs());
    }
}
