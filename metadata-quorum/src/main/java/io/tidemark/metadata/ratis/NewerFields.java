// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.CommandRecord;
import java.util.List;
import java.util.Set;

/**
 * Keeps fields out of the log until every voter knows them. An older voter would store them as unknown fields where a newer one
 * drops them, and would decide differently after its own upgrade.
 */
final class NewerFields {
    private static final Set<String> OF_SAFE_DEFAULTS = Set.of(
            "tidemark.v1.RegisterBroker.partition_limit",
            "tidemark.v1.OffsetGap.follows_traffic",
            "tidemark.v1.OffsetGap.added_resume_offset",
            "tidemark.v1.OffsetGap.source_end_offsets",
            "tidemark.v1.TopicAlteration.source_end_offsets",
            "tidemark.v1.MirrorLink.awaits_source_ends",
            "tidemark.v1.MirrorPartitionRecord.source_end_ms",
            "tidemark.v1.MirrorPartitionRecord.peak_offsets");

    private NewerFields() {}

    static CommandRecord without(CommandRecord command, int featureLevel) {
        return featureLevel >= FeatureLevel.SAFE_DEFAULTS ? command : (CommandRecord) cleared(command);
    }

    private static Message cleared(Message message) {
        Message.Builder result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (OF_SAFE_DEFAULTS.contains(field.getFullName())) {
                result.clearField(field);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
                result.setField(
                        field,
                        value instanceof List<?> all
                                ? all.stream()
                                        .map(each -> cleared((Message) each))
                                        .toList()
                                : cleared((Message) value));
            }
        });
        return result.build();
    }
}
