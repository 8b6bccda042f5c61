// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The APIs and versions that a sequence uses. */
record Versions(SortedMap<ApiKeys, Range> ranges) {
    /** Both ends are included. */
    record Range(int min, int max) {}

    /** Those that a broker advertises and this test's client library can encode. */
    static Versions advertisedBy(String address) {
        try (Connection connection = new Connection(address, "test")) {
            connection.send(new ApiVersionsRequestData(), (short) 0);
            var response =
                    (ApiVersionsResponseData) requireNonNull(connection.receive(ApiKeys.API_VERSIONS, (short) 0));
            SortedMap<ApiKeys, Range> ranges = new TreeMap<>();
            response.apiKeys().forEach(advertised -> {
                ApiKeys api = ApiKeys.forId(advertised.apiKey());
                int min = Math.max(advertised.minVersion(), api.oldestVersion());
                int max = Math.min(advertised.maxVersion(), api.latestVersion());
                ranges.put(api, new Range(min, max));
            });
            return new Versions(ranges);
        }
    }

    static Versions parse(String line) {
        SortedMap<ApiKeys, Range> ranges = new TreeMap<>();
        for (String word : line.split(" ", -1)) {
            String[] parts = word.split("[:-]", -1);
            ranges.put(ApiKeys.valueOf(parts[0]), new Range(Integer.parseInt(parts[1]), Integer.parseInt(parts[2])));
        }
        return new Versions(ranges);
    }

    Range of(ApiKeys api) {
        return requireNonNull(ranges.get(api), api.name);
    }

    /** The versions of each API that have none of these {@linkplain Exchange#label labels}. */
    Map<String, List<Integer>> notAmong(Set<String> labels) {
        Map<String, List<Integer>> missing = new TreeMap<>();
        ranges.forEach((api, range) -> missing.put(
                api.name,
                IntStream.rangeClosed(range.min, range.max)
                        .filter(version -> !labels.contains(api.name + " v" + version))
                        .boxed()
                        .toList()));
        missing.values().removeIf(List::isEmpty);
        return missing;
    }

    String format() {
        return ranges.entrySet().stream()
                .map(api -> api.getKey().name() + ":" + api.getValue().min + "-" + api.getValue().max)
                .collect(Collectors.joining(" "));
    }
}
