// SPDX-License-Identifier: Apache-2.0
/**
 * Writes a steady load and verifies what became of it, for the demos, the drills and the chaos tests. A {@code PacedWriter} sends
 * the records of a {@code WriteLoad}. A {@code Ledger} remembers them, and a {@code ProofReader} reads them back into a
 * {@code DeliveryProof}.
 */
@NullMarked
package io.tidemark.cli.verify;

import org.jspecify.annotations.NullMarked;
