// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.replication.Effect;
import org.jspecify.annotations.Nullable;

/** A fetch that the replica has allowed, on its way to the log or the tier. */
record PendingRead(Effect.ServeFetch effect, ReadReply reply, ServedRead.Start start) {
    ReadOptions options() {
        return reply.options();
    }

    PendingRead limitedTo(Effect.ServeFetch limits) {
        return new PendingRead(limits, reply, start);
    }

    ServedRead served(LogSlice slice, @Nullable Outcomes outcomes) {
        return new ServedRead(effect, slice, outcomes, ServedRead.NO_DIGESTS, start);
    }
}
