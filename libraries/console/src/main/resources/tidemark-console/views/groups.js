// SPDX-License-Identifier: Apache-2.0
import { badge, bar, card, notice, search, select, table, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { UNKNOWN, count } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{id: string, state: string, coordinator?: number, members?: number, partitions?: number, lag?: Long,
 *   type?: string, inFlight?: number, held?: Long, withoutCommit: number, hidesTopics: boolean}} Group
 */

/** With a `topic`, only its readers and their lag in it. @type {View} */
export const groups = ({ q, page, sort, topic }) => [
  toolbar(search("Filter groups"), select("Sort by", "sort", { "": "Name", lag: "Lag" })),
  // A topic or an order costs a request for every group.
  panel({ route: "groups", params: { q, page, sort, topic }, everyMs: sort || topic ? 10_000 : 3000 }, (listing) =>
    render(listing, topic),
  ),
];

/** "Stable" describes only the assignment, so it is never green. @param {Group} group */
export function groupBadge({ state }) {
  return badge(state === "reconciling" ? "warn" : "neutral", state);
}

/** Without a commit, only the reader knows where it began. @param {Long | undefined} lag @param {boolean} isBound */
export function lagText(lag, isBound) {
  return isBound && Number(lag) > 0 ? `Up to ${count(lag)}` : count(lag);
}

/**
 * Renders a row's lag, scaled to the largest of these rows.
 * @template {{lag?: Long}} T @param {T[]} rows @param {(row: T) => boolean} isBound
 */
export function lagBar(rows, isBound) {
  const max = Math.max(...rows.map(({ lag }) => Number(lag ?? 0)));
  return (/** @type {T} */ row) => (row.lag ? bar(lagText(row.lag, isBound(row)), Number(row.lag), max) : UNKNOWN);
}

/** @param {Page<Group> & {unexamined: number}} page @param {string | undefined} topic */
function render(page, topic) {
  const rows = table(
    page,
    topic ? "No group that you may see reads this topic." : "There are no consumer groups that you may see.",
    [
      ["Group", ({ id }) => h("a", { class: "name", href: href("group", { name: id }) }, id)],
      ["Type", ({ type }) => type ?? UNKNOWN],
      ["State", groupBadge],
      ["Members", ({ members }) => count(members), "number"],
      ["Partitions", ({ partitions, hidesTopics }) => [count(partitions), hidesTopics && " + hidden"], "number"],
      ["In flight", ({ inFlight }) => count(inFlight), "number"],
      ["Blocked", ({ held }) => (Number(held) > 0 ? badge("warn", count(held)) : count(held)), "number"],
      ["Lag in records", lagBar(page.items, (row) => row.withoutCommit > 0), "number"],
    ],
  );
  const limit = `${count(page.unexamined)} more groups were not examined. Filter them by name.`;
  return [page.unexamined > 0 && notice("warn", "Some groups may be missing", limit), card("", rows)];
}
