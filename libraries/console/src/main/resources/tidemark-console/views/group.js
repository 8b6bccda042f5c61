// SPDX-License-Identifier: Apache-2.0
import { topicLink } from "../lib/cluster.js";
import { card, notice, stats, table } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { UNKNOWN, count, duration } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
import { blockerCard } from "./blockers.js";
import { groupBadge, lagBar, lagText } from "./groups.js";
/** @import { OffsetRange } from "../lib/cluster.js" */
/** @import { Column, Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */
/** @import { Blocker } from "./blockers.js" */
/** @import { Group } from "./groups.js" */

/**
 * @typedef {{id: string, clientId: string, instanceId: string, host: string, partitions: number,
 *   assignment: {topic: string, partition: number}[]}} Member
 * @typedef {{topic: string, partition: number, committed?: Long, range?: OffsetRange, lag?: Long, lagMs?: Long,
 *   inFlight?: number, highWatermark?: Long, held?: Long}} Offset
 */

/** @type {View} */
export const group = (params) => [panel({ route: "group", params, everyMs: 5000 }, render)];

/** @param {{group: Group, members: Member[], offsets: Page<Offset>, blockers: Blocker[]}} detail */
function render({ group: summary, members, offsets, blockers }) {
  /** @type {Column<Offset>[]} */
  const shareColumns = summary.type === "share" ? [["In flight", ({ inFlight }) => count(inFlight), "number"]] : [];
  const offsetRows = table(offsets, "The group has no offsets and no assigned partitions.", [
    ["Topic", ({ topic }) => topicLink(topic)],
    ["Partition", ({ partition }) => partition, "number"],
    [summary.type === "share" ? "Start offset" : "Committed offset", unreadLink, "number"],
    ["Log start", ({ range }) => count(range?.start), "number"],
    ["Last stable", ({ range }) => count(range?.end), "number"],
    ["High watermark", ({ highWatermark }) => count(highWatermark), "number"],
    ...shareColumns,
    ["Lag in time", ({ committed, lagMs }) => [!committed && Number(lagMs) > 0 && "Up to ", duration(lagMs)], "number"],
    ["Lag in records", lagBar(offsets.items, (row) => !row.committed), "number"],
  ]);
  const memberRows = table(members, "The group has no members.", [
    ["Member", ({ id }) => id, "mono"],
    ["Client", ({ clientId }) => clientId || UNKNOWN],
    ["Host", ({ host }) => host || UNKNOWN],
    ["Instance", ({ instanceId }) => instanceId || UNKNOWN],
    ["Partitions", ({ partitions }) => count(partitions), "number"],
    ["Assignment", assignmentOf],
  ]);
  return [
    stats([
      ["Type", summary.type ?? UNKNOWN],
      ["State", groupBadge(summary)],
      ["Members", count(summary.members)],
      ["Coordinator", `Broker ${summary.coordinator}`],
      ["Lag in records", lagText(summary.lag, summary.withoutCommit > 0), summary.withoutCommit > 0 && "warn"],
      ["Blocked by transactions", count(summary.held)],
    ]),
    summary.hidesTopics &&
      notice("warn", "Some topics are hidden", "The group also reads topics that you may not describe."),
    blockerCard(blockers),
    card("Offsets", offsetRows),
    card(members.length === summary.members ? "Members" : `First ${members.length} members`, memberRows),
  ];
}

/** @param {Member} member */
function assignmentOf({ assignment, partitions }) {
  const lines = [...new Set(assignment.map(({ topic }) => topic))].map((name) => {
    const numbers = assignment.filter(({ topic }) => topic === name).map(({ partition }) => partition);
    return h("div", {}, topicLink(name), ` [${numbers.join(", ")}]`);
  });
  return partitions
    ? [lines, partitions > assignment.length && `and ${count(partitions - assignment.length)} more`]
    : UNKNOWN;
}

/** @param {Offset} offset */
function unreadLink({ topic, partition, committed }) {
  if (!committed) return "None";
  const params = { name: topic, partition: String(partition), from: "offset", offset: committed };
  return h("a", { href: href("topic", params), title: "Show the unread records" }, count(committed));
}
