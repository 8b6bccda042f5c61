// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

/** The reply to a client's request, which needs to know more of a read from the tier than of a local one. */
public interface TierReply {
    /** Called once when the request turns to the tier. */
    TierRead tierRead();
}
