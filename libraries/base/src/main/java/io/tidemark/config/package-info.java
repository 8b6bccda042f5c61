// SPDX-License-Identifier: Apache-2.0
/**
 * Typed settings, shared by node, topic and client configuration. A {@link io.tidemark.config.Setting} declares name, default,
 * type and description once; validation, error messages and the reference pages derive from it. No I/O.
 */
@NullMarked
package io.tidemark.config;

import org.jspecify.annotations.NullMarked;
