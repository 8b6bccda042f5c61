// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

/** The protocol of the greedy caller and the tenant. */
public enum Protocol {
    GRPC,
    KAFKA
}
