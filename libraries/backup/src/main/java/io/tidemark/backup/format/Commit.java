// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

/**
 * One entry of the repository's journal.
 *
 * @param previousHash the checksum of the preceding commit; empty in the first
 */
public record Commit(String previousHash, Author author, Change change) {}
