// SPDX-License-Identifier: Apache-2.0
/** The commands on the controller's balancer: its status, its settings, and decommissioning brokers. */
@NullMarked
package io.tidemark.cli.balancer;

import org.jspecify.annotations.NullMarked;
