// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionRecordKey;
import org.jspecify.annotations.Nullable;

/** A record of the transaction state topic. Each replaces the earlier ones with its key. */
public sealed interface StateRecord {
    /** The stored key. */
    TransactionRecordKey key();

    /** The stored value; null for a tombstone. */
    byte @Nullable [] encodeValue();

    /**
     * The state of a transactional id.
     *
     * @param value null once the id has expired
     */
    record Id(String transactionalId, @Nullable TransactionRecord value) implements StateRecord {
        @Override
        public TransactionRecordKey key() {
            return TransactionRecordKey.newBuilder()
                    .setTransactionalId(transactionalId)
                    .build();
        }

        @Override
        public byte @Nullable [] encodeValue() {
            return value == null ? null : value.toByteArray();
        }
    }

    /**
     * Idle ids in their packed form.
     *
     * @param value null once all of them have expired
     */
    record Pack(long number, @Nullable PackedTransactionalIds value) implements StateRecord {
        @Override
        public TransactionRecordKey key() {
            return TransactionRecordKey.newBuilder().setPack(number).build();
        }

        @Override
        public byte @Nullable [] encodeValue() {
            return value == null ? null : value.toByteArray();
        }
    }

    /** Changes nothing. Committing it proves that the coordinator leads its partition. */
    record Leadership() implements StateRecord {
        @Override
        public TransactionRecordKey key() {
            return TransactionRecordKey.newBuilder().setLeadership(true).build();
        }

        @Override
        public byte[] encodeValue() {
            return new byte[0];
        }
    }

    /**
     * Reads a stored record. A kind from a later version changes nothing.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    static StateRecord decode(byte[] key, byte @Nullable [] value) {
        try {
            TransactionRecordKey kind = TransactionRecordKey.parseFrom(key);
            if (kind.hasTransactionalId()) {
                return new Id(kind.getTransactionalId(), value == null ? null : TransactionRecord.parseFrom(value));
            } else if (kind.hasPack()) {
                return new Pack(kind.getPack(), value == null ? null : PackedTransactionalIds.parseFrom(value));
            }
            return new Leadership();
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("malformed transaction record: " + malformed.getMessage(), malformed);
        }
    }
}
