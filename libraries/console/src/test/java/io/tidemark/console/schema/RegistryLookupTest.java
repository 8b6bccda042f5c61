// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which schema a record gets, and from where. */
@Timeout(120)
class RegistryLookupTest {
    /** Schema 1, and the Avro number 1. */
    private static final byte[] RECORD = {0, 0, 0, 0, 1, 2};

    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final StubRegistry registry = new StubRegistry();

    RegistryLookupTest() throws IOException {}

    @AfterEach
    void stop() {
        registry.close();
    }

    @Test
    void eachSubjectGetsTheSchemaAndReferencesOfItsOwnContext() {
        registry.schema(1, "AVRO", record("Stock", "units"));
        registry.subject("amount", "AVRO", record("Amount", "grams"));
        registry.subject(":.linked:amount", "AVRO", record("Amount", "cents"));
        registry.linked(1, "payments-value", "\"Amount\"", "amount");
        registry.linked(1, "payments-key", record("Account", "number"));
        RecordDecoder decoder = decoder(PATIENT, registry.url());

        assertThat(json(decoder, "stock")).isEqualTo("{\"units\":1}");
        assertThat(json(decoder, "payments")).isEqualTo("{\"cents\":1}");
        assertThat(requireNonNull(decoder.key("payments", RECORD)).json()).isEqualTo("{\"number\":1}");
    }

    @Test
    void aSubjectThatIsNotNamedAfterTheTopicIsStillFound() {
        registry.schema(1, "AVRO", "\"int\"");
        registry.checksSubjects = true;

        assertThat(json(decoder(PATIENT, registry.url()), "orders")).isEqualTo("1");
    }

    @Test
    void theNextUrlTakesOverAndMayHaveAnUnderscore() throws IOException {
        registry.schema(1, "AVRO", "\"int\"");
        try (StubRegistry failing = new StubRegistry()) {
            failing.status = 503;
            URI compose = URI.create(registry.url().toString().replace("127.0.0.1", "schema_registry"));
            RecordDecoder decoder = decoder(PATIENT, failing.url(), compose);

            assertThat(json(decoder, "orders")).isEqualTo("1");
            assertThat(json(decoder, "refunds")).isEqualTo("1");
            assertThat(failing.requests).hasSize(1);
        }
    }

    @Test
    void referencesMayTogetherTakeLongerThanOneRequest() {
        registry.schema(1, "AVRO", "\"R0\"", "r0", "r1", "r2", "r3", "r4", "r5", "r6", "r7", "r8", "r9");
        for (int i = 0; i < 10; i++) {
            registry.subject("r" + i, "AVRO", record("R" + i, "n"));
        }
        registry.delay = Duration.ofMillis(300);

        assertThat(json(decoder(Duration.ofSeconds(3), registry.url()), "orders"))
                .isEqualTo("{\"n\":1}");
    }

    private static String record(String name, String field) {
        return ("{'type':'record','name':'" + name + "','fields':[{'name':'" + field + "','type':'int'}]}")
                .replace('\'', '"');
    }

    private static RecordDecoder decoder(Duration timeout, URI... urls) {
        RegistryClient client =
                new RegistryClient(List.of(urls), null, timeout, host -> InetAddress.getLoopbackAddress());
        return new RecordDecoder(new SchemaCache(client, () -> 0, false));
    }

    private static String json(RecordDecoder decoder, String topic) {
        Decoding decoding = requireNonNull(decoder.value(topic, RECORD));
        assertThat(decoding.problem()).isNull();
        return requireNonNull(decoding.json());
    }
}
