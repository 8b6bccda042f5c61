// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import io.tidemark.backup.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** A store on the heap, for tests. Closing it keeps its objects. */
public final class MemoryStore implements ObjectStore {
    private final String location = "memory:" + UUID.randomUUID();

    private record Stored(ByteBuffer content, long modifiedMs) {}

    private final ConcurrentNavigableMap<String, Stored> objects = new ConcurrentSkipListMap<>();

    @Override
    public String location() {
        return location;
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        ObjectKeys.checkCreate(key, content);
        Stored created = new Stored(ByteBuffer.wrap(content.clone()), System.currentTimeMillis());
        Stored existing = objects.putIfAbsent(key, created);
        return existing == null || existing.content().equals(created.content());
    }

    @Override
    public byte[] get(String key) {
        ObjectKeys.check(key);
        ByteBuffer content = content(key);
        return copy(content, 0, content.limit());
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        ObjectKeys.checkRange(key, offset, length);
        ByteBuffer content = content(key);
        if (offset + length > content.limit()) {
            throw StoreException.cannot("read " + key, Kind.OUT_OF_RANGE, "it has " + content.limit() + " bytes", null);
        }
        return copy(content, (int) offset, length);
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        ObjectKeys.checkList(prefix, limit);
        List<Entry> entries = objects.tailMap(token == null ? prefix : token, token == null).entrySet().stream()
                .takeWhile(object -> object.getKey().startsWith(prefix))
                .limit(limit)
                .map(object -> new Entry(
                        object.getKey(),
                        object.getValue().content().limit(),
                        object.getValue().modifiedMs()))
                .toList();
        return new Page(
                entries, entries.size() < limit ? null : entries.get(limit - 1).key());
    }

    @Override
    public void delete(String key) {
        ObjectKeys.check(key);
        objects.remove(key);
    }

    @Override
    public void replace(String key, byte[] content) {
        ObjectKeys.checkCreate(key, content);
        objects.put(key, new Stored(ByteBuffer.wrap(content.clone()), System.currentTimeMillis()));
    }

    private ByteBuffer content(String key) {
        Stored stored = objects.get(key);
        if (stored == null) {
            throw StoreException.cannot("read " + key, Kind.NOT_FOUND, "it does not exist", null);
        }
        return stored.content();
    }

    private static byte[] copy(ByteBuffer content, int offset, int length) {
        byte[] bytes = new byte[length];
        content.get(offset, bytes);
        return bytes;
    }
}
