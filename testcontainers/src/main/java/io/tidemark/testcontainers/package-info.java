// SPDX-License-Identifier: Apache-2.0
/** Runs Tidemark's image in application tests. It brings no client, so it serves Kafka's clients and Tidemark's alike. */
@NullMarked
package io.tidemark.testcontainers;

import org.jspecify.annotations.NullMarked;
