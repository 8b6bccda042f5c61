// SPDX-License-Identifier: Apache-2.0
/** The console's HTTP server: access checks, static files and JSON responses. It knows nothing of the views. */
@NullMarked
package io.tidemark.console.http;

import org.jspecify.annotations.NullMarked;
