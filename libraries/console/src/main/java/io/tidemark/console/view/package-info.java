// SPDX-License-Identifier: Apache-2.0
/**
 * The data of each view, as records that become JSON. An unknown value is null, never 0. The scripts repeat these shapes as
 * JSDoc types. No protobuf message is passed through, so a new field cannot reach the page by accident.
 */
@NullMarked
package io.tidemark.console.view;

import org.jspecify.annotations.NullMarked;
