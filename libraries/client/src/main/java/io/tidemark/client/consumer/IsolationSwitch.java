// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

/** Implemented by the consumers that {@code Consumer.create} returns. */
public interface IsolationSwitch {
    /** Drops the assignment, and continues with {@code isolation.level=read_uncommitted} on the same connections. */
    void readUncommitted();
}
