// SPDX-License-Identifier: Apache-2.0
/**
 * Sends credentials with calls, and distinguishes rejected credentials from a broken connection. Internal to the
 * client.
 */
@NullMarked
package io.tidemark.client.security;

import org.jspecify.annotations.NullMarked;
