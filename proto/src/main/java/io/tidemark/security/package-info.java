// SPDX-License-Identifier: Apache-2.0
/** The rules for ACLs, user names and password verifiers that clients and nodes share. */
@NullMarked
package io.tidemark.security;

import org.jspecify.annotations.NullMarked;
