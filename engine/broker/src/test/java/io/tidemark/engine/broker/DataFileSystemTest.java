// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataFileSystemTest {
    @ParameterizedTest
    @CsvSource({"btrfs,true", "zfs,true", "nfs4,true", "ext4,false", "xfs,false", "overlay,false", "'',false"})
    void copyOnWriteAndNetworkFileSystemsAreRefused(String type, boolean isRefused) {
        assertThat(DataFileSystem.problem(type).isPresent()).isEqualTo(isRefused);
    }
}
