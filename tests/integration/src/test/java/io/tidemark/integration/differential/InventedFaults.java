// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Changes a response as a faulty broker would, to show that no allowed difference hides the fault. */
final class InventedFaults {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final List<String> ERRORS = List.of(
            "UNKNOWN_SERVER_ERROR",
            "CORRUPT_MESSAGE",
            "DUPLICATE_SEQUENCE_NUMBER",
            "OFFSET_OUT_OF_RANGE",
            "CONNECTION_CLOSED");

    private final SortedMap<String, String> fields;
    private final Map<String, SortedMap<String, String>> faults = new TreeMap<>();

    private InventedFaults(SortedMap<String, String> fields) {
        this.fields = fields;
    }

    /** The faulty responses by a description that begins with the kind of fault. */
    static Map<String, SortedMap<String, String>> of(Difference pair) {
        InventedFaults invented = new InventedFaults(pair.tidemark().fields());
        invented.fields.forEach(invented::changeValue);
        Stream.concat(pair.kafka().fields().keySet().stream(), invented.fields.keySet().stream())
                .map(path -> path.substring(0, path.lastIndexOf('/') + 1))
                .distinct()
                .forEach(invented::changePlace);
        return invented.faults;
    }

    private void changeValue(String path, String value) {
        add("loss of " + path, changed -> changed.remove(path));
        add("duplicate of " + path, changed -> changed.put(path, value + "," + value));
        List<String> parts = Arrays.asList(value.split("(?=[,#])|(?<=[,#])", -1));
        Collections.reverse(parts);
        add("reordering of " + path, changed -> changed.put(path, String.join("", parts)));
        fields.tailMap(path + "\0").entrySet().stream()
                .findFirst()
                .ifPresent(next -> add("reordering with " + next.getKey(), changed -> {
                    changed.put(path, next.getValue());
                    changed.put(next.getKey(), value);
                }));
        for (int by : new int[] {-1, 1}) {
            String shifted = NUMBER.matcher(value).replaceFirst(number -> new BigInteger(number.group())
                    .add(BigInteger.valueOf(by))
                    .toString());
            add("wrong offset by " + by + " in " + path, changed -> changed.put(path, shifted));
        }
    }

    private void changePlace(String place) {
        add("loss of all in " + place, changed -> changed.keySet().removeIf(path -> path.startsWith(place)));
        add("duplicate appended in " + place, changed -> changed.put(place + "baseOffset", "77"));
        add("duplicate fetched in " + place, changed -> changed.put(place + "records", "0..77#0#0"));
        for (String error : ERRORS) {
            add("wrong error " + error + " in " + place, changed -> {
                changed.keySet().removeIf(path -> path.startsWith(place));
                changed.put(place + "errorCode", error);
            });
        }
    }

    private void add(String description, Consumer<SortedMap<String, String>> fault) {
        SortedMap<String, String> changed = new TreeMap<>(fields);
        fault.accept(changed);
        if (!changed.equals(fields)) {
            faults.put(description, changed);
        }
    }

    /** A change is no fault if all that it does is to agree with Kafka. */
    static boolean agreesWithKafka(Difference pair, SortedMap<String, String> changed) {
        return Stream.concat(changed.keySet().stream(), pair.tidemark().fields().keySet().stream())
                .filter(path -> !Objects.equals(
                        changed.get(path), pair.tidemark().fields().get(path)))
                .allMatch(path ->
                        Objects.equals(changed.get(path), pair.kafka().fields().get(path)));
    }
}
