// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueParsersTest {
    @ParameterizedTest
    @CsvSource({
        "a:1,a:1",
        "' kafka_1.x:9092 ',kafka_1.x:9092",
        "PLAINTEXT://h:9,h:9",
        "plaintext://[::1]:9/,[::1]:9",
        "::1:9092,[::1]:9092",
        "[fe80::1%br-0]:9,[fe80::1%br-0]:9"
    })
    void addressesAreNormalized(String text, String normalized) {
        assertThat(HostPort.parse(text)).hasToString(normalized).isEqualTo(HostPort.parse(normalized));
    }

    @ParameterizedTest
    @CsvSource({
        "h,HOST:PORT",
        ":9,HOST:PORT",
        "a b:9,HOST:PORT",
        "h:0,65535",
        "h:65536,65535",
        "::1,IPv6",
        "h:1:2,HOST:PORT",
        "SSL://h:9,not supported",
        "'a:1,b:2',one HOST:PORT"
    })
    void invalidAddressesNameTheCause(String text, String cause) {
        assertThatThrownBy(() -> HostPort.parse(text)).hasMessageContainingAll(text, cause);
    }

    @Test
    void listsAndWildcardsAreRecognized() {
        assertThat(HostPort.parseList("a:1, [::1]:2,")).containsExactly(new HostPort("a", 1), new HostPort("::1", 2));
        assertThat(HostPort.parseListener("PLAINTEXT://:9092").isWildcard()).isTrue();
        assertThat(HostPort.parse("[::]:1").isWildcard()).isTrue();
        assertThat(HostPort.parse("10.0.0.0:1").isWildcard()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"-1,-1", "250,250", "7d,604800000", "7 Days,604800000", "1.5s,1500", "1h 30m,5400000", "5ms,5"})
    void durationsTakeUnits(String text, long ms) {
        assertThat(Durations.parseMillis(text)).isEqualTo(ms);
    }

    @ParameterizedTest
    @CsvSource({"-1,-1", "12B,12", "10MB,10000000", "1 gib,1073741824", "1.5Ki,1536", "2TB,2000000000000"})
    void sizesTakeUnits(String text, long bytes) {
        assertThat(Sizes.parseBytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "6M", "1G", "1,000", "1.5", "1h30", "-1d", "0.5ms", "99999999999999d", "99999999TB"})
    void ambiguousAndOverflowingQuantitiesAreRejected(String text) {
        assertThatThrownBy(() -> Durations.parseMillis(text)).hasMessageStartingWith("must be");
        assertThatThrownBy(() -> Sizes.parseBytes(text)).hasMessageStartingWith("must be");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-31",
                "2026-01-31T00:00Z",
                "2026-01-31t00:00:00z",
                "2026-01-31T00:00:00.000",
                "2026-01-31 01:00:00+01:00",
                "2026-01-31 05:30:00 +0530",
                "2026-01-30T22:00:00,000-02",
                "20260131T000000Z",
                "2026-01-31 00:00:00 UTC",
                "2026-01-30T24:00:00Z"
            })
    void timesTakeTheUsualForms(String text) {
        assertThat(Instant.ofEpochMilli(Times.parseEpochMillis(text))).isEqualTo("2026-01-31T00:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"01/02/2026", "2026-02-30", "2026-01-31T25:00", "2026-01-31 12:00 CST", "20260131"})
    void ambiguousAndImpossibleTimesAreRejected(String text) {
        assertThatThrownBy(() -> Times.parseEpochMillis(text)).hasMessageContainingAll("must be", text);
    }
}
