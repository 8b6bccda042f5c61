// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListOffsetsResponseData;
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
    private static final String LONG_GROUP = "g".repeat(300);

    static final String AS_USER = "as-user";

    /** The step restores a common state afterwards, so a difference need not end the sequence. */
    static final String UNDONE = "undone";

    final Names names = new Names();
    final Broker broker;
    final Connection connection;
    final List<Exchange> transcript = new ArrayList<>();

    private final Versions versions;
    private final List<String> tags = new ArrayList<>();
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

    Dice begin(Step next) {
        step = next;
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
        while (response instanceof ListOffsetsResponseData offsets
                && isWithheld(offsets)
                && System.nanoTime() - startNs < AWAIT_NS) {
            LockSupport.parkNanos(20_000_000);
            over.send(request, version);
            response = over.receive(ApiKeys.LIST_OFFSETS, version);
        }
        return response;
    }

    private static boolean isWithheld(ListOffsetsResponseData response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .anyMatch(error -> error == Errors.OFFSET_NOT_AVAILABLE || error == Errors.LEADER_NOT_AVAILABLE);
    }

    void record(ApiMessage request, short version, @Nullable ApiMessage response) {
        transcript.add(new Exchange(
                step,
                ApiKeys.forId(request.apiKey()).name + " v" + version,
                List.copyOf(tags),
                request,
                Fields.of(response, names)));
    }

    /** Records a conclusion from requests whose number or responses depend on timing. */
    void observe(String subject, Object value) {
        transcript.add(new Exchange(
                step,
                "Observed",
                List.copyOf(tags),
                "",
                new TreeMap<>(
                        Map.of(subject, names.withoutPrefix(value.toString()).replace(" ", "")))));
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
        } else if (!dice.isOdd()) {
            return names.of(usual);
        }
        return dice.oneIn(10) ? tag("long-id", names.of(LONG_GROUP)) : names.of(MISSING_GROUP);
    }

    /** Every id that {@link #group} may return instead of the usual one. */
    Stream<String> oddGroups() {
        return Stream.of("", names.of(MISSING_GROUP), names.of(LONG_GROUP)).filter(this::ownsGroup);
    }

    @Override
    public void close() {
        connection.close();
    }
}
