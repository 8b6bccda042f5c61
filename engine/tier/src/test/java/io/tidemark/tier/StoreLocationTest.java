// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreLocationTest {
    @ParameterizedTest
    @ValueSource(strings = {"tier", "./tier", "~/tier", "bucket:secret@host", "s3//bucket"})
    void aLocationThatDependsOnTheWorkingDirectoryIsRefusedWithoutBeingQuoted(String url) {
        assertThatThrownBy(() -> StoreLocation.open(url, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("absolute path")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aCloudStoreGivesUpSoonUnlessItsUrlSaysOtherwise() {
        assertThat(StoreLocation.withDefaults("s3://b/p")).isEqualTo("s3://b/p?attempts=2&timeout=60");
        assertThat(StoreLocation.withDefaults("gs://b?timeout=5")).isEqualTo("gs://b?timeout=5&attempts=2");
        assertThat(StoreLocation.withDefaults("file:///mnt/tier")).isEqualTo("file:///mnt/tier");
    }
}
