// SPDX-License-Identifier: Apache-2.0
package io.tidemark.seeds;

import net.jqwik.api.AfterFailureMode;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Gives every property the seed in the system property {@code test.seed}, or 1. jqwik has no setting for that. */
public final class FixedSeed implements AroundPropertyHook {
    /** Called by jqwik's service loader. */
    public FixedSeed() {}

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
            throws Throwable {
        if (context.attributes().seed().isEmpty()) {
            context.attributes().setSeed(Long.toString(Long.getLong("test.seed", 1)));
        }
        // In every other mode, a failure of an earlier run changes the samples.
        context.attributes().setAfterFailure(AfterFailureMode.RANDOM_SEED);
        return property.execute();
    }
}
