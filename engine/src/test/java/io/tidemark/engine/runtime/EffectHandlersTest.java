// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.EffectHandler;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** New methods of {@link EffectHandler} are empty defaults, so the compiler lets a handler drop their effects. */
class EffectHandlersTest {
    @ParameterizedTest
    @ValueSource(strings = {"io.tidemark.engine.runtime.HostEffects", "io.tidemark.engine.replication.ScriptedNode"})
    void aHandlerOverridesEveryMethod(String handler) throws ClassNotFoundException {
        assertThat(inherited(Class.forName(handler)))
                .as("methods that %s must override", handler)
                .isEmpty();
    }

    @Test
    void anInheritedDefaultIsFound() {
        assertThat(inherited(Forgetful.class)).contains("requestGrant").doesNotContain("announce");
    }

    @Test
    void everyEffectHasAMethodOfItsOwn() {
        assertThat(Stream.of(EffectHandler.class.getMethods()).<Class<?>>map(method -> method.getParameterTypes()[0]))
                .containsExactlyInAnyOrder(Effect.class.getPermittedSubclasses());
    }

    private static List<String> inherited(Class<?> handler) {
        return Stream.of(handler.getMethods())
                .filter(method -> method.getDeclaringClass() == EffectHandler.class)
                .map(Method::getName)
                .toList();
    }

    private abstract static class Forgetful implements EffectHandler {
        @Override
        public void announce(Effect.Announce effect) {}
    }
}
