// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Sends the requests of one sequence to one broker and keeps the transcript of the current step. */
@SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
}) // An API has one response class, which the caller names.
final class Client implements AutoCloseable {
    private static final long AWAIT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final String MISSING_GROUP = "missing";
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(4);

    static final String AS_USER = "as-user";

    /** The step restores a common state afterwards, so a difference need not end the sequence. */
    static final String UNDONE = "undone";

    /** The subject of an observation that ends the comparison of a step, because it has missed its schedule. */
    static final String LATE = "late";

    final Names names = new Names();
    final Broker broker;
    final Connection connection;
    final List<Exchange> transcript = new ArrayList<>();

    private final Versions versions;
    private final List<String> tags = new ArrayList<>();
    private final List<Exchange.Case> cases = new ArrayList<>();
    private List<Exchange> reference = List.of();
    private @Nullable String description;
    private Step step = new Step(Step.Kind.CREATE_TOPICS, 0);
    private Dice dice = new Dice(0);
    private Connection caller;
    private boolean ownsSharedNames;

    Client(Broker broker, Versions versions) {
        this.broker = broker;
        this.versions = versions;
        this.connection = new Connection(broker.address(), "test");
        this.caller = connection;
    }

    /** Lets the sequence use the names that have no prefix: the empty group id and the default user. One at a time may. */
    void claimSharedNames() {
        ownsSharedNames = true;
        observe("shared-names", "claimed");
    }

    boolean ownsSharedNames() {
        return ownsSharedNames;
    }

    boolean ownsGroup(String id) {
        return id.isEmpty() ? ownsSharedNames : names.isOwn(id);
    }

    /** The connection of recorded requests. */
    Connection caller() {
        return caller;
    }

    /** Sends the recorded requests of an action over a connection that has logged in. */
    void asUser(Connection loggedIn, Runnable action) {
        caller = tag(AS_USER, loggedIn);
        try {
            action.run();
        } finally {
            caller = connection;
        }
    }

    /** {@code expected} is Kafka's transcript of the step; empty when this is Kafka. */
    Dice begin(Step next, List<Exchange> expected) {
        step = next;
        reference = expected;
        cases.clear();
        tags.clear();
        transcript.clear();
        dice = new Dice(next.seed());
        return dice;
    }

    /** Marks the step's remaining requests as having an unusual input. */
    <T> T tag(String tag, T input) {
        tags.add(tag);
        return input;
    }

    /** States that the next recorded exchange meets the condition of an allowed difference. The values fill its rules. */
    void expect(String name, Map<String, String> values) {
        cases.add(new Exchange.Case(name, values));
    }

    /** For rules that name their places and values themselves. */
    void expect(String name) {
        expect(name, Map.of());
    }

    /** Stands for the request of the next recorded exchange in reports. */
    void describeNext(String text) {
        description = text;
    }

    /** A partition as it appears in paths. */
    String place(String topic, int partition) {
        return names.withoutPrefix(topic) + "/" + partition;
    }

    /** The fields of the last recorded exchange. */
    Map<String, String> last() {
        return transcript.get(transcript.size() - 1).fields();
    }

    boolean hasTag(String tag) {
        return tags.contains(tag);
    }

    /** Any version, with more weight on the newest. */
    short version(ApiKeys api) {
        Versions.Range range = versions.of(api);
        return (short) (dice.oneIn(4) ? range.max() : range.min() + dice.below(range.max() - range.min() + 1));
    }

    /** Sends a request in any version that can express it, and records the response. */
    <T extends ApiMessage> T call(ApiMessage request) {
        return call(request, version(ApiKeys.forId(request.apiKey())));
    }

    /** Uses the first version from {@code lowest} that can express the request. */
    <T extends ApiMessage> T call(ApiMessage request, short lowest) {
        return call(request, lowest, response -> {});
    }

    /** {@code trim} removes what must not be compared. */
    <T extends ApiMessage> T call(ApiMessage request, short lowest, Consumer<T> trim) {
        return receive(caller, request, send(caller, request, lowest), trim);
    }

    short send(Connection over, ApiMessage request, short lowest) {
        for (short version = lowest; ; version++) {
            try {
                over.send(request, version);
                return version;
            } catch (UnsupportedVersionException tooOld) {
                if (version >= versions.of(ApiKeys.forId(request.apiKey())).max()) {
                    throw tooOld;
                }
            }
        }
    }

    /** Records a response. If the broker closed the connection, records that and returns an empty response. */
    <T extends ApiMessage> T receive(Connection over, ApiMessage request, short version, Consumer<T> trim) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        T response = (T) response(over, request, version);
        if (response != null) {
            trim.accept(response);
        }
        record(request, version, response);
        return response == null ? (T) api.messageType.newResponse() : response;
    }

    /** After a late heartbeat Tidemark withholds offsets until it has confirmed its leadership. Clients retry, and so does this. */
    private static @Nullable ApiMessage response(Connection over, ApiMessage request, short version) {
        long startNs = System.nanoTime();
        ApiMessage response = over.receive(ApiKeys.forId(request.apiKey()), version);
        while (isWithheld(response) && System.nanoTime() - startNs < AWAIT_NS) {
            LockSupport.parkNanos(20_000_000);
            over.send(request, version);
            response = over.receive(ApiKeys.forId(request.apiKey()), version);
        }
        return response;
    }

    private static boolean isWithheld(@Nullable ApiMessage response) {
        if (response instanceof OffsetForLeaderEpochResponseData ends) {
            return ends.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> partition.errorCode() == Errors.LEADER_NOT_AVAILABLE.code());
        }
        return response instanceof ListOffsetsResponseData offsets
                && offsets.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> Errors.forCode(partition.errorCode()))
                        .anyMatch(
                                error -> error == Errors.OFFSET_NOT_AVAILABLE || error == Errors.LEADER_NOT_AVAILABLE);
    }

    void record(ApiMessage request, short version, @Nullable ApiMessage response) {
        add(ApiKeys.forId(request.apiKey()).name + " v" + version, request, Fields.of(response, names));
    }

    private void add(String label, Object request, SortedMap<String, String> fields) {
        transcript.add(new Exchange(
                step, label, List.copyOf(tags), List.copyOf(cases), requireNonNullElse(description, request), fields));
        description = null;
        cases.clear();
    }

    /** Records a conclusion from requests whose number or responses depend on timing. */
    void observe(String subject, Object value) {
        add(Exchange.OBSERVED, "", new TreeMap<>(Map.of(subject, text(value))));
    }

    /** Records a result that Tidemark must never have, even where Kafka has it. Kafka's transcript lacks it, so it is reported. */
    void observeForbidden(String subject, Object value) {
        if (!reference.isEmpty()) {
            observe(subject, value);
        }
    }

    /** A value as it appears in an observation. */
    String text(Object value) {
        return names.withoutPrefix(value.toString()).replace(" ", "");
    }

    /** Observes a value that may still be on its way: it gets some time to become what Kafka showed here. */
    <T> T observeSettled(String subject, Supplier<T> source) {
        String expected = transcript.size() < reference.size()
                ? reference.get(transcript.size()).fields().get(subject)
                : null;
        long startNs = System.nanoTime();
        T value = source.get();
        while (expected != null && !expected.equals(text(value)) && System.nanoTime() - startNs < SETTLE_NS) {
            LockSupport.parkNanos(20_000_000);
            value = source.get();
        }
        if (expected != null && !expected.equals(text(value))) {
            reference = List.of(); // The rest of the step differs too.
        }
        observe(subject, value);
        return value;
    }

    /** Sends a request in the newest version without recording it. */
    <T extends ApiMessage> T ask(ApiMessage request) {
        return ask(connection, request);
    }

    <T extends ApiMessage> T ask(Connection over, ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        short version = send(over, request, (short) versions.of(api).max());
        return (T) requireNonNullElse(response(over, request, version), api.messageType.newResponse());
    }

    void await(String what, BooleanSupplier condition) {
        await(what, AWAIT_NS, condition);
    }

    void await(String what, long limitNs, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        for (int attempt = 1; !condition.getAsBoolean(); attempt++) {
            if (System.nanoTime() - startNs > limitNs) {
                throw new IllegalStateException(broker.address() + " timed out in " + step + " waiting until " + what);
            }
            LockSupport.parkNanos(Math.min(attempt, 100) * 1_000_000L);
        }
    }

    /** One of two topics, which may have been deleted, or occasionally one that never existed. */
    String topic() {
        return dice.isOdd() ? dice.any(names.of("missing"), names.of("not valid!"), "") : names.of(dice.any("a", "b"));
    }

    int partition() {
        return dice.mostly(dice.below(2), -1, 2, Integer.MAX_VALUE);
    }

    /** A group of the given name, or occasionally another. */
    String group(String usual) {
        if (ownsSharedNames && dice.isOdd()) {
            return tag("empty-group-id", "");
        }
        return names.of(dice.mostly(usual, MISSING_GROUP));
    }

    /** Every id that {@link #group} may return instead of the usual one. */
    Stream<String> oddGroups() {
        return Stream.of("", names.of(MISSING_GROUP)).filter(this::ownsGroup);
    }

    @Override
    public void close() {
        connection.close();
    }
}
