// SPDX-License-Identifier: Apache-2.0
/** A cluster on hosts: its plan and profile on the administrator's machine, and one bundle to install on each host. */
@NullMarked
package io.tidemark.cli.install;

import org.jspecify.annotations.NullMarked;
