// SPDX-License-Identifier: Apache-2.0
/**
 * Backup stores on S3, Azure Blob Storage and Google Cloud Storage. Each vendor's library makes single requests;
 * deadlines, retries and the recovery of lost replies are shared, so that all stores behave alike.
 */
@NullMarked
package io.tidemark.backup.cloud;

import org.jspecify.annotations.NullMarked;
