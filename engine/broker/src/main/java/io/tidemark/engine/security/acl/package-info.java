// SPDX-License-Identifier: Apache-2.0
/** Authorization with Kafka's ACL model. Pure: it reads no clock, does no I/O and starts no thread. */
@NullMarked
package io.tidemark.engine.security.acl;

import org.jspecify.annotations.NullMarked;
