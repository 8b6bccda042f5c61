// SPDX-License-Identifier: Apache-2.0
/** Repairs bad writes in a running cluster: finds the records, and retracts or reverts them. The command only parses and prints. */
@NullMarked
package io.tidemark.repair;

import org.jspecify.annotations.NullMarked;
