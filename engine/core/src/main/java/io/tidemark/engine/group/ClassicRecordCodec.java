// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.tidemark.v1.ClassicAssignmentValue;
import io.tidemark.v1.ClassicMemberValue;
import io.tidemark.v1.ClassicPhase;
import io.tidemark.v1.ClassicProtocolValue;
import io.tidemark.v1.ClassicStateValue;
import io.tidemark.v1.GroupMemberKey;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the values of {@link ClassicRecord}s. */
final class ClassicRecordCodec {
    private ClassicRecordCodec() {}

    static @Nullable MessageLite value(ClassicRecord record) {
        if (record instanceof ClassicRecord.State it && it.value() != null) {
            return toWire(it.value());
        } else if (record instanceof ClassicRecord.Joined it && it.value() != null) {
            return toWire(it.value());
        } else if (record instanceof ClassicRecord.Assignment it && it.value() != null) {
            return ClassicAssignmentValue.newBuilder().setAssignment(it.value()).build();
        }
        return null;
    }

    static ClassicRecord state(String groupId, byte @Nullable [] value) throws InvalidProtocolBufferException {
        return new ClassicRecord.State(groupId, value == null ? null : fromWire(ClassicStateValue.parseFrom(value)));
    }

    static ClassicRecord member(GroupMemberKey key, byte @Nullable [] value) throws InvalidProtocolBufferException {
        return new ClassicRecord.Joined(
                key.getGroupId(),
                key.getMemberId(),
                value == null ? null : fromWire(ClassicMemberValue.parseFrom(value)));
    }

    static ClassicRecord assignment(GroupMemberKey key, byte @Nullable [] value) throws InvalidProtocolBufferException {
        return new ClassicRecord.Assignment(
                key.getGroupId(),
                key.getMemberId(),
                value == null ? null : ClassicAssignmentValue.parseFrom(value).getAssignment());
    }

    private static ClassicStateValue toWire(ClassicState state) {
        ClassicPhase phase =
                switch (state.phase()) {
                    case EMPTY -> ClassicPhase.CLASSIC_PHASE_UNSPECIFIED;
                    case PREPARING -> ClassicPhase.CLASSIC_PHASE_PREPARING;
                    case COMPLETING -> ClassicPhase.CLASSIC_PHASE_COMPLETING;
                    case STABLE -> ClassicPhase.CLASSIC_PHASE_STABLE;
                };
        return ClassicStateValue.newBuilder()
                .setPhase(phase)
                .setProtocolType(state.protocolType())
                .setLeaderId(state.leaderId())
                .build();
    }

    static ClassicMemberValue toWire(ClassicMember member) {
        ClassicMemberValue.Builder value = ClassicMemberValue.newBuilder()
                .setInstanceId(member.instanceId())
                .setClientId(member.clientId())
                .setClientHost(member.clientHost())
                .setSessionTimeoutMs(member.sessionTimeoutMs())
                .setRebalanceTimeoutMs(member.rebalanceTimeoutMs());
        for (ClassicMember.Protocol protocol : member.protocols()) {
            value.addProtocols(
                    ClassicProtocolValue.newBuilder().setName(protocol.name()).setMetadata(protocol.metadata()));
        }
        return value.build();
    }

    static ClassicMember member(ByteString encoded) {
        try {
            return fromWire(ClassicMemberValue.parseFrom(encoded));
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("malformed classic member: " + malformed.getMessage(), malformed);
        }
    }

    private static ClassicState fromWire(ClassicStateValue value) {
        ClassicState.Phase phase =
                switch (value.getPhase()) {
                    case CLASSIC_PHASE_UNSPECIFIED -> ClassicState.Phase.EMPTY;
                    case CLASSIC_PHASE_PREPARING, UNRECOGNIZED -> ClassicState.Phase.PREPARING;
                    case CLASSIC_PHASE_COMPLETING -> ClassicState.Phase.COMPLETING;
                    case CLASSIC_PHASE_STABLE -> ClassicState.Phase.STABLE;
                };
        return new ClassicState(phase, value.getProtocolType(), value.getLeaderId());
    }

    private static ClassicMember fromWire(ClassicMemberValue value) {
        return new ClassicMember(
                value.getInstanceId(),
                value.getClientId(),
                value.getClientHost(),
                value.getSessionTimeoutMs(),
                value.getRebalanceTimeoutMs(),
                value.getProtocolsList().stream()
                        .map(protocol -> new ClassicMember.Protocol(protocol.getName(), protocol.getMetadata()))
                        .toList());
    }
}
