// SPDX-License-Identifier: Apache-2.0
/** The command that serves the web console. */
@NullMarked
package io.tidemark.cli.console;

import org.jspecify.annotations.NullMarked;
