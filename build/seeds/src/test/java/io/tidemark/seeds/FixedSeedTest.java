// SPDX-License-Identifier: Apache-2.0
package io.tidemark.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

class FixedSeedTest {
    @Property(tries = 2)
    @AddLifecycleHook(ExpectsTheSeed.class)
    void aPropertyWithoutASeedRunsWithThatOfTheBuild(@ForAll long unused) {}

    static final class ExpectsTheSeed implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property)
                throws Throwable {
            PropertyExecutionResult result = property.execute();
            assertThat(result.seed()).contains(System.getProperty("test.seed", "1"));
            return result;
        }
    }
}
