// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.junit.jupiter.api.Test;

class OldListOffsetsTest {
    private static final String LATEST = "ffffffff 00000001 000174 00000001 00000007 ffffffffffffffff";

    @Test
    void aRequestLosesOnlyItsLimitAndATruncatedOneIsRefused() {
        assertThat(OldListOffsets.upgradeRequest(bytes(LATEST + "00000001"))).isEqualTo(bytes(LATEST));
        assertThatThrownBy(() -> OldListOffsets.upgradeRequest(bytes(LATEST)))
                .isInstanceOf(BufferUnderflowException.class);
    }

    @Test
    void aPartitionHasOneOffsetOrAnError() {
        ListOffsetsTopicResponse topic = new ListOffsetsTopicResponse()
                .setName("t")
                .setPartitions(List.of(
                        new ListOffsetsPartitionResponse().setOffset(9),
                        new ListOffsetsPartitionResponse().setPartitionIndex(1).setErrorCode((short) 6)));

        assertThat(OldListOffsets.encodeResponse(5, new ListOffsetsResponseData().setTopics(List.of(topic))))
                .isEqualTo(bytes("0000002b 00000005 00000001 000174 00000002"
                        + "00000000 0000 00000001 0000000000000009 00000001 0006 00000000"));
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
