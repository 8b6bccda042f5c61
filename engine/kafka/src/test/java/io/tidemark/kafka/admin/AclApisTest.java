// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.junit.jupiter.api.Test;

class AclApisTest {
    /** Kafka's Java client refuses to send such a filter, but others may. */
    @Test
    void anUnknownElementNeverMeansAny() {
        assertThatThrownBy(() -> AclApis.filter(new DeleteAclsFilter())).isInstanceOf(InvalidRequestException.class);
    }
}
