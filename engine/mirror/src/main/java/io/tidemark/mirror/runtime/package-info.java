// SPDX-License-Identifier: Apache-2.0
/** Runs the copier inside a broker: its thread, ports and metrics. */
@NullMarked
package io.tidemark.mirror.runtime;

import org.jspecify.annotations.NullMarked;
