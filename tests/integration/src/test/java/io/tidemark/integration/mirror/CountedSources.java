// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceProvider;
import io.tidemark.mirror.tidemark.TidemarkProvider;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Opens {@code counted://} addresses as Tidemark clusters, and counts the requests for each group's offsets. */
public final class CountedSources implements SourceProvider {
    static final String SCHEME = "counted";

    /** By group id. */
    static final Map<String, Integer> READS = new ConcurrentHashMap<>();

    private final SourceProvider tidemark = new TidemarkProvider();

    @Override
    public String scheme() {
        return SCHEME;
    }

    @Override
    public MirrorSource open(SourceAddress address) {
        MirrorSource source = tidemark.open(address);
        return (MirrorSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MirrorSource.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("groupOffsets")) {
                        READS.merge((String) arguments[0], 1, Integer::sum);
                    }
                    try {
                        return method.invoke(source, arguments);
                    } catch (InvocationTargetException failure) {
                        throw failure.getCause();
                    }
                });
    }

    @Override
    public BatchSource openBatches(SourceAddress address, String clusterId) {
        return tidemark.openBatches(address, clusterId);
    }

    @Override
    public Map<String, String> identify(SourceAddress address, String clusterId) {
        return Map.of();
    }
}
