// SPDX-License-Identifier: Apache-2.0
/** Defines, loads and checks the settings of a node. */
@NullMarked
package io.tidemark.engine.broker.config;

import org.jspecify.annotations.NullMarked;
