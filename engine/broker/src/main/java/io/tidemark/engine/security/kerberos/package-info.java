// SPDX-License-Identifier: Apache-2.0
/** Accepts Kerberos tickets with the JDK's SASL server, and maps their principals to user names. */
@NullMarked
package io.tidemark.engine.security.kerberos;

import org.jspecify.annotations.NullMarked;
