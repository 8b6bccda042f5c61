// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

/**
 * Takes a stopped cluster of an earlier release to a level at which nodes serve. Controller only: it has seen no older voter run.
 *
 * @param level the latest level of the controller's software, because no earlier release can replay this command
 */
public record MigrateCluster(int level) implements ClusterCommand.Extension {}
