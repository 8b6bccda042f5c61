// SPDX-License-Identifier: Apache-2.0
import { badge, bar, card, search, table, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { UNKNOWN, count } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{id: string, state: string, coordinator?: number, members?: number, partitions?: number, lag?: Long,
 *   type?: string, inFlight?: number, held?: Long}} Group
 */

/** @type {View} */
export const groups = (params) => [
  toolbar(search("Filter groups")),
  panel({ route: "groups", params, everyMs: 3000 }, render),
];

/** @param {Group} group */
export function groupBadge({ state }) {
  return state === "stable" ? badge("good", state) : badge(state === "reconciling" ? "warn" : "neutral", state);
}

/** Renders a row's lag, scaled to the largest of these rows. @param {{lag?: Long}[]} rows */
export function lagBar(rows) {
  const max = Math.max(...rows.map(({ lag }) => Number(lag ?? 0)));
  return (/** @type {{lag?: Long}} */ { lag }) => (lag ? bar(count(lag), Number(lag), max) : UNKNOWN);
}

/** @param {Page<Group>} page */
function render(page) {
  const rows = table(page, "There are no consumer groups that you may see.", [
    ["Group", ({ id }) => h("a", { class: "name", href: href("group", { name: id }) }, id)],
    ["Type", ({ type }) => type ?? UNKNOWN],
    ["State", groupBadge],
    ["Coordinator", ({ coordinator }) => (coordinator === undefined ? UNKNOWN : `Broker ${coordinator}`)],
    ["Members", ({ members }) => count(members), "number"],
    ["Partitions", ({ partitions }) => count(partitions), "number"],
    ["In flight", ({ inFlight }) => count(inFlight), "number"],
    ["Blocked", ({ held }) => (Number(held) > 0 ? badge("warn", count(held)) : count(held)), "number"],
    ["Lag in records", lagBar(page.items), "number"],
  ]);
  return card("", rows);
}
