// SPDX-License-Identifier: Apache-2.0
/** Deploys the distribution as the manual describes: on hosts, in containers and on Kubernetes, all in private namespaces. */
@NullMarked
package io.tidemark.deployment;

import org.jspecify.annotations.NullMarked;
