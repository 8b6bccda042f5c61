// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.SourceModel.View;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.v1.TopicState;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreCrashTest {
    /** Fails every call from some point on. A call has two points: before and after it takes effect. */
    private static final class Crash {
        private final AtomicInteger pointsLeft;

        Crash(int point) {
            pointsLeft = new AtomicInteger(point);
        }

        <T> T around(Class<T> type, T real) {
            return type.cast(
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                        pass();
                        try {
                            Object result = method.invoke(real, arguments);
                            pass();
                            return result;
                        } catch (InvocationTargetException e) {
                            throw Objects.requireNonNull(e.getCause());
                        }
                    }));
        }

        private void pass() {
            if (pointsLeft.getAndDecrement() <= 0) {
                throw new IllegalStateException("crash");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashAtAnyStoreOrClusterCallShowsAllOrNothingAndResumes(boolean replaces) {
        SourceModel source = new SourceModel(1);
        SourceModel.Topic orders = source.create("orders", 2);
        source.create("empty", 1);
        orders.write(0, 1, 2, 3);
        orders.put(0, new byte[1], new byte[260 << 10]);
        source.backUp();
        orders.logs.get(0).start = 1;
        orders.write(0, 4);
        orders.write(1, 5);
        orders.commit("billing", 0, 2);
        source.backUp();
        Map<String, View> expected = source.views();
        Repository repository = source.repository();
        RestoreOptions options =
                replaces ? RestoreOptions.defaults().with(RestoreOptions.Flag.REPLACE) : RestoreOptions.defaults();

        int point = 0;
        for (boolean crashed = true; crashed; point++) {
            TargetModel target = new TargetModel();
            if (replaces) {
                target.add("orders", TopicState.TOPIC_STATE_UNSPECIFIED);
            }
            Map<String, View> before = target.views();
            Crash crash = new Crash(point);
            try {
                Restore.prepare(
                                Repository.open(crash.around(ObjectStore.class, source.store), null),
                                crash.around(RestoreTarget.class, target),
                                options)
                        .run();
                crashed = false;
            } catch (IllegalStateException e) {
                assertThat(e).hasMessage("crash");
                assertThat(target.views())
                        .as("after crash %d", point)
                        .matches(seen -> seen.equals(before) || seen.entrySet().containsAll(expected.entrySet()));
                Restore.prepare(repository, target, options).run();
            }
            Map<String, View> after = target.views();
            assertThat(after)
                    .as("resumed after crash %d", point)
                    .containsAllEntriesOf(expected)
                    .hasSameSizeAs(target.topics);
            assertThat(after.values()).containsAll(before.values());
        }
        assertThat(point).isGreaterThan(40);
    }
}
