// SPDX-License-Identifier: Apache-2.0
import { badge, card, note, notice, table } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { count, plural, time, visible } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{id: string, reinstated: boolean, partition: number, firstOffset: Long, lastOffset: Long, timeMs: Long,
 *   author: string, reason: string}} Range
 * @typedef {{hiding: number, ranges: Page<Range>}} Retractions
 */

/** @type {View} */
export const retractions = (params) => [panel({ route: "retractions", params, everyMs: 5000 }, rangeTable)];

/** Tells the reader of a topic's records that some are missing. @param {string | undefined} name */
export function retractionNotice(name) {
  const link = () => h("a", { href: href("topic", { name, tab: "retractions" }) }, "Show the ranges");
  return panel({ route: "retractions", params: { name }, everyMs: 5000 }, (/** @type {Retractions} */ { hiding }) =>
    hiding > 0 ? notice("neutral", `Records are hidden by ${plural(hiding, "retraction")}`, link()) : [],
  );
}

/** @param {Retractions} all */
function rangeTable({ ranges }) {
  const rows = table(ranges, "No records of this topic have been retracted.", [
    ["Retraction", ({ id, reason }) => [h("strong", {}, id), note(visible(reason))]],
    ["State", ({ reinstated }) => (reinstated ? badge("neutral", "Reinstated") : badge("warn", "Hidden"))],
    ["Partition", ({ partition }) => partition, "number"],
    ["First offset", ({ firstOffset }) => count(firstOffset), "number"],
    ["Last offset", ({ lastOffset }) => count(lastOffset), "number"],
    ["Retracted", ({ timeMs, author }) => [time(timeMs), note(visible(author))]],
  ]);
  return card("", rows);
}
