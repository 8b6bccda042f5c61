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
 * @typedef {{name: string, internal: boolean, mode: string, partitions: number, replicationFactor: number,
 *   minIsr: number, state: PartitionState, sizeBytes?: Long}} Topic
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
    ["Size", (row) => bytes(row.sizeBytes), "number"],
  ]);
  return card("", rows);
}
