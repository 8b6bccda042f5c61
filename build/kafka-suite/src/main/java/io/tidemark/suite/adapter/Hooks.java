// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.adapter;

import static net.bytebuddy.matcher.ElementMatchers.isBridge;
import static net.bytebuddy.matcher.ElementMatchers.isMethod;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.none;
import static net.bytebuddy.matcher.ElementMatchers.not;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;

/** Replaces methods of other people's classes in the running process. */
public final class Hooks {
    /** A handler returns this to let the original method run. */
    static final Object PROCEED = new Object();

    private static final Map<String, Hook> BY_CLASS = new ConcurrentHashMap<>();

    @FunctionalInterface
    interface Handler {
        /** The target is null for a static method. */
        Object handle(Object target, String method, Object[] arguments) throws Exception;
    }

    private record Hook(String methods, Handler handler) {
        String[] names() {
            return methods.split("\\s+");
        }
    }

    private Hooks() {}

    /** @param methods names, separated by white space */
    static void replace(String className, String methods, Handler handler) {
        BY_CLASS.put(className, new Hook(methods, handler));
    }

    /** Applies all replacements, also to the classes that are already loaded. */
    static void install() {
        // By default it leaves out synthetic methods, such as a test's lambdas.
        new AgentBuilder.Default(new ByteBuddy().ignore(none()))
                .disableClassFormatChanges()
                .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
                .with(AgentBuilder.Listener.StreamWriting.toSystemError().withErrorsOnly())
                .type(namedOneOf(BY_CLASS.keySet().toArray(String[]::new)))
                .transform((builder, type, loader, module, domain) -> builder.visit(Advice.to(Detour.class)
                        .on(isMethod()
                                .and(not(isBridge()))
                                .and(namedOneOf(BY_CLASS.get(type.getName()).names())))))
                .installOn(ByteBuddyAgent.install());
    }

    /** Returns an array that holds the method's result, or null to run the method. Public for the changed classes. */
    public static Object[] dispatch(String className, Object target, String method, Object[] arguments)
            throws Exception {
        Object result = BY_CLASS.get(className).handler().handle(target, method, arguments);
        return result == PROCEED ? null : new Object[] {result};
    }

    /** The code that is copied into each replaced method. */
    static final class Detour {
        private Detour() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static Object[] enter(
                @Advice.Origin("#t") String className,
                @Advice.This(optional = true) Object target,
                @Advice.Origin("#m") String method,
                @Advice.AllArguments Object[] arguments)
                throws Exception {
            return dispatch(className, target, method, arguments);
        }

        @Advice.OnMethodExit
        static void exit(
                @Advice.Enter Object[] replacement,
                @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object result) {
            if (replacement != null) {
                result = replacement[0];
            }
        }
    }
}
