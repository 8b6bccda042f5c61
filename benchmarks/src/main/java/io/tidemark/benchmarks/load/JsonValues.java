// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Record values that compress like application data. */
public final class JsonValues {
    private static final int DISTINCT = 4_093;

    private JsonValues() {}

    /** An order of about 1 KiB. */
    public static byte[] order(int id, Random random) {
        String items = IntStream.range(0, 10)
                .mapToObj(line -> "{\"sku\":\"SKU-" + random.nextInt(100_000) + "\",\"quantity\":"
                        + random.nextInt(1, 9) + ",\"priceCents\":" + random.nextInt(50_000)
                        + ",\"currency\":\"EUR\",\"warehouse\":\"north-" + random.nextInt(40) + "\"}")
                .collect(Collectors.joining(","));
        return ("{\"order\":" + id + ",\"customer\":\"" + new UUID(random.nextLong(), random.nextLong())
                        + "\",\"items\":[" + items + "]}")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Orders joined and truncated to one size. There are too many for a value to repeat within lz4's window. */
    static List<byte[]> ofSize(int sizeBytes) {
        Random random = new Random(1);
        List<byte[]> values = new ArrayList<>();
        for (int id = 0; id < DISTINCT; id++) {
            ByteBuffer value = ByteBuffer.allocate(sizeBytes);
            while (value.hasRemaining()) {
                byte[] order = order(id, random);
                value.put(order, 0, Math.min(order.length, value.remaining()));
            }
            values.add(value.array());
        }
        return values;
    }
}
