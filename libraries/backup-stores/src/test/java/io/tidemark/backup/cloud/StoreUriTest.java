// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.store.StoreUri;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parsing only: no client is built. */
class StoreUriTest {
    @Test
    void anOptionOverridesTheEnvironmentAndIsNotPartOfTheLocation() {
        StoreUri uri = new StoreUri(URI.create("s3://my_bucket/a%20b/c/?region=x"), Map.of("REGION", "y"), "region");

        assertThat(uri.prefix()).isEqualTo("a b/c/");
        assertThat(uri.location()).isEqualTo("s3://my_bucket/a b/c");
        assertThat(uri.option("region", "REGION")).contains("x");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3:///a",
                "s3://id:secret@b",
                "s3://b:9000/a",
                "s3://b/a/../c",
                "s3://b/a//c",
                "s3://b/a#c",
                "s3://b?key=secret",
                "s3://b?timeout=0",
                "s3://b?attempts=101",
                "s3://b?timeout",
                "s3://b?timeout=1&timeout=2",
                "s3://b?endpoint=localhost:9000",
                "s3://b?endpoint=http://id:secret@localhost"
            })
    void anInvalidUriIsRejectedWithoutQuotingItsValues(String text) {
        assertThatThrownBy(() -> new StoreUri(URI.create(text), Map.of()).endpoint())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("Invalid s3:// repository: ")
                .hasMessageNotContaining("secret");
    }
}
