// SPDX-License-Identifier: Apache-2.0
/**
 * Switchover, failover and failback as a state machine that returns its requests as data. No I/O, clock or thread: the broker
 * and the simulator each execute the requests.
 */
@NullMarked
package io.tidemark.mirror.sync.switches;

import org.jspecify.annotations.NullMarked;
