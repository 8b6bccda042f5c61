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
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends the requests of one sequence to one broker and keeps the transcript of the current step. */
@SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
}) // An API has one response class, which the caller names.
final class Client implements AutoCloseable {
    private static final long AWAIT_NS = TimeUnit.SECONDS.toNanos(60);

    final Names names = new Names();
    final Broker broker;
    final Connection connection;
    final List<Exchange> transcript = new ArrayList<>();

    private final Versions versions;
    private final List<String> tags = new ArrayList<>();
    private Step step = new Step(Step.Kind.CREATE_TOPICS, 0);
    private Dice dice = new Dice(0);

    Client(Broker broker, Versions versions) {
        this.broker = broker;
        this.versions = versions;
        this.connection = new Connection(broker.address(), "test");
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
        return receive(connection, request, send(connection, request, lowest), trim);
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
        T response = (T) over.receive(api, version);
        if (response != null) {
            trim.accept(response);
        }
        transcript.add(new Exchange(
                step,
                api.name + " v" + version,
                List.copyOf(tags),
                names.withoutPrefix(request.toString()),
                Fields.of(response, names)));
        return response == null ? (T) api.messageType.newResponse() : response;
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
        ApiKeys api = ApiKeys.forId(request.apiKey());
        short version = send(connection, request, (short) versions.of(api).max());
        return (T) requireNonNullElse(connection.receive(api, version), api.messageType.newResponse());
    }

    void await(String what, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > AWAIT_NS) {
                throw new IllegalStateException(broker.address() + " timed out in " + step + " waiting until " + what);
            }
            LockSupport.parkNanos(2_000_000);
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
        if (!dice.isOdd()) {
            return names.of(usual);
        }
        return switch (dice.below(6)) {
            case 0 -> tag("empty-group-id", "");
            case 1 -> tag("long-id", names.of("g".repeat(300)));
            default -> names.of("missing");
        };
    }

    @Override
    public void close() {
        connection.close();
    }
}
