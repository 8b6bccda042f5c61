// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import org.jspecify.annotations.Nullable;

/**
 * A bytecode change to a method. A constant is a {@link Boolean}, {@link Integer} or {@link Long} that matches the return
 * type, null, {@link #EMPTY_LIST} or {@link #EMPTY_INT}. For a void method the constant is null, and the body or call is
 * removed.
 */
public sealed interface Change {
    /** Stands for an empty immutable list. */
    String EMPTY_LIST = "an empty list";

    /** Stands for an empty optional int. */
    String EMPTY_INT = "an empty optional int";

    /** The whole method does nothing but return a constant. */
    record Returns(@Nullable Object constant) implements Change {}

    /** Every call of {@code callee} in the method is left out; its result is a constant. */
    record CallReturns(String callee, @Nullable Object constant) implements Change {}

    /** Every call of the instance method {@code callee} goes to a class's static one of that name, which takes the receiver first. */
    record CallsInstead(String callee, String className) implements Change {}

    /** Every call of {@code callee}, a static method of two longs or two ints, gives one of its arguments, 0 or 1. */
    record CallReturnsArgument(String callee, int argument) implements Change {}

    /** Keeps the method's behavior, and counts results that differ from the constant in {@link Reached}, by number. */
    record Noted(int number, boolean constant) implements Change {}

    /** The method and its lambdas use another constant in place of one; both are from -1 to 5, and a boolean is 0 or 1. */
    record ReplacesInt(int original, int replacement) implements Change {}

    /** Removes the method's writes to the field, on any object. */
    record KeepsField(String field) implements Change {}

    /**
     * One conditional jump of the method is always or never taken.
     *
     * @param index which one, from 0, in the order of the bytecode
     */
    record Jump(int index, boolean taken) implements Change {}

    /**
     * Before anything else the method calls a static method of the same arguments.
     *
     * @param className full name of the class that has it, one that comes with the agent
     * @param callee its name
     */
    record CallsFirst(String className, String callee) implements Change {}
}
