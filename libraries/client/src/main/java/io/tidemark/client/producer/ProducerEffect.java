// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Outcome;
import io.tidemark.v1.ErrorCode;

/** Something that {@link ProducerPartition} asks its host to do. Carried out in the order emitted. */
sealed interface ProducerEffect {
    void dispatch(Handler handler);

    /** Carries effects out. */
    interface Handler {
        void completeBatch(CompleteBatch effect);

        void failBatch(FailBatch effect);

        void refreshLeader(RefreshLeader effect);

        void reportIdentity(ReportIdentity effect);
    }

    /** The batch is in the log. */
    record CompleteBatch(long batchId, WrittenAt writtenAt) implements ProducerEffect {
        @Override
        public void dispatch(Handler handler) {
            handler.completeBatch(this);
        }
    }

    /** The batch has failed. */
    record FailBatch(long batchId, ErrorCode error, String message, Outcome outcome) implements ProducerEffect {
        @Override
        public void dispatch(Handler handler) {
            handler.failBatch(this);
        }
    }

    /** The cached leader may be stale. */
    record RefreshLeader() implements ProducerEffect {
        @Override
        public void dispatch(Handler handler) {
            handler.refreshLeader(this);
        }
    }

    /** Reports the epoch of subsequent batches, and why it changed. */
    record ReportIdentity(long producerId, short producerEpoch, String reason) implements ProducerEffect {
        @Override
        public void dispatch(Handler handler) {
            handler.reportIdentity(this);
        }
    }
}
