// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreProvider;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs inside Tidemark's nodes: {@code delayed:/DIRECTORY?MILLISECONDS} is a directory store whose every request takes so much
 * longer. It may use only the JDK and Tidemark's distribution.
 */
public final class DelayedStoreProvider implements StoreProvider {
    static String url(Path directory, int delayMs) {
        return "delayed:" + directory.toUri().getRawPath() + "?" + delayMs;
    }

    @Override
    public String scheme() {
        return "delayed";
    }

    @Override
    public ObjectStore open(URI uri, Map<String, String> environment) {
        return new Delayed(new DirectoryStore(Path.of(uri.getPath())), Long.parseLong(uri.getQuery()));
    }

    record Delayed(ObjectStore store, long delayMs) implements ObjectStore {
        private ObjectStore later() {
            try {
                Thread.sleep(delayMs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return store;
        }

        @Override
        public String location() {
            return store.location();
        }

        @Override
        public boolean createIfAbsent(String key, byte[] content) {
            return later().createIfAbsent(key, content);
        }

        @Override
        public void replace(String key, byte[] content) {
            later().replace(key, content);
        }

        @Override
        public byte[] get(String key) {
            return later().get(key);
        }

        @Override
        public byte[] get(String key, long offset, int length) {
            return later().get(key, offset, length);
        }

        @Override
        public Page list(String prefix, @Nullable String token, int limit) {
            return later().list(prefix, token, limit);
        }

        @Override
        public void delete(String key) {
            later().delete(key);
        }
    }
}
