// SPDX-License-Identifier: Apache-2.0
/** How the configs of a group change the settings of its coordinator. Not a public API. */
@NullMarked
package io.tidemark.engine.group.internal.config;

import org.jspecify.annotations.NullMarked;
