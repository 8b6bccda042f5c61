// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.RequestContext;

/** The quotas that a connection enforces by not reading. Times are in milliseconds. */
@FunctionalInterface
interface CallerQuotas {
    /** The time until the caller is within its produce quota. */
    int produceThrottleMs(RequestContext caller);

    /** Charges the time spent on a request, and returns the delay for the next. */
    default int chargeRequest(RequestContext caller, long nanos) {
        return 0;
    }

    static CallerQuotas of(ClientQuotas quotas) {
        return new CallerQuotas() {
            @Override
            public int produceThrottleMs(RequestContext caller) {
                return quotas.produce().throttleMs(caller);
            }

            @Override
            public int chargeRequest(RequestContext caller, long nanos) {
                return quotas.requests().charge(caller, nanos);
            }
        };
    }
}
