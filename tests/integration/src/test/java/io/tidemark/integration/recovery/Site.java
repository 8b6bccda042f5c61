// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.List;

/** A cluster that the histories of a batch share. Thread-safe. */
interface Site {
    String kafkaAddress();

    /** The source of a link that copies from it. */
    String linkAddress();

    boolean isUp();

    /** The readable topics whose names have a prefix, in a stable order. */
    List<Listing> list(String prefix);
}
