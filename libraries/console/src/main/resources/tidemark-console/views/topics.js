// SPDX-License-Identifier: Apache-2.0
import { partitionBadge, topicLink } from "../lib/cluster.js";
import { card, search, select, table, tag, toolbar } from "../lib/components.js";
import { bytes, count } from "../lib/format.js";
import { panel } from "../lib/panel.js";
/** @import { PartitionState } from "../lib/cluster.js" */
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{remoteBytes: Long, backlogBytes: Long}} TierSizes
 * @typedef {{name: string, internal: boolean, mode: string, partitions: number, replicationFactor: number,
 *   minIsr: number, state: PartitionState, sizeBytes?: Long, tier?: TierSizes}} Topic
 */

/** @type {View} */
export const topics = (params) => [
  toolbar(
    search("Filter topics"),
    select("Sort by", "sort", { name: "Name", health: "Health", size: "Size", partitions: "Partitions" }),
  ),
  panel({ route: "topics", params, everyMs: 2000 }, render),
];

/** @param {Page<Topic>} page */
function render(page) {
  const rows = table(page, "There are no topics that you may see. Create one with 'tidemark topic create'.", [
    [
      "Topic",
      (row) => [topicLink(row.name), row.internal && tag("internal"), row.mode !== "writable" && tag(row.mode)],
    ],
    ["Health", (row) => partitionBadge(row.state)],
    ["Partitions", (row) => count(row.partitions), "number"],
    ["Replicas", (row) => row.replicationFactor, "number"],
    ["Min ISR", (row) => row.minIsr, "number"],
    ...sizeColumns(page),
  ]);
  return card("", rows);
}

/**
 * The size on disk, and those of the tier if a row has one.
 * @template {{sizeBytes?: Long, tier?: TierSizes}} T
 * @param {Page<T>} page
 * @returns {[string, (row: T) => string, "number"][]}
 */
export function sizeColumns(page) {
  if (!page.items.some((row) => row.tier)) {
    return [["Size", (row) => bytes(row.sizeBytes), "number"]];
  }
  return [
    ["Local", (row) => bytes(row.sizeBytes), "number"],
    ["Remote", (row) => bytes(row.tier?.remoteBytes), "number"],
    ["Backlog", (row) => bytes(row.tier?.backlogBytes), "number"],
  ];
}
