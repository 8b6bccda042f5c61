// SPDX-License-Identifier: Apache-2.0
import { topicLink } from "../lib/cluster.js";
import { badge, card, note, notice, prose, search, table, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { UNKNOWN, count, duration, plural } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{topic: string, partitions: number[], partitionCount: number}} Written
 * @typedef {{id: string, state: string, producerId: Long, epoch: number, openMs: Long, timeoutMs: Long,
 *   topics: Written[], topicCount: number, groups: string[], groupCount: number}} Transaction
 */

/** Producers commit within a few seconds, so a younger transaction is no reason for concern. */
export const LONG_OPEN_MS = 10_000;

/** @type {Record<string, string>} */
const STATES = { ongoing: "open", "prepare commit": "committing", "prepare abort": "aborting" };

/** @type {View} */
export const transactions = (params) => [
  toolbar(search("Filter by id, topic or group")),
  panel({ route: "transactions", params, everyMs: 3000 }, render),
];

/** @param {{page: Page<Transaction>, omitted: number}} view */
function render({ page, omitted }) {
  const rows = table(page, "There are no open transactions that you may see.", [
    ["Transactional id", identity],
    ["State", ({ state, openMs }) => badge(Number(openMs) < LONG_OPEN_MS ? "neutral" : "warn", STATES[state] ?? state)],
    ["Partitions", ({ topics, topicCount }) => lines(topics.map(written), topicCount)],
    ["Offsets of groups", ({ groups, groupCount }) => lines(groups.map(groupLink), groupCount)],
    ["Open for", ({ openMs }) => duration(openMs), "number"],
    ["Timeout", ({ timeoutMs }) => duration(timeoutMs), "number"],
  ]);
  const rest = `${plural(omitted, "younger transaction")} were not read; 'tidemark transaction list' shows all.`;
  return [omitted > 0 && notice("neutral", "Only the oldest transactions are shown", prose(rest)), card("", rows)];
}

/** @param {Transaction} transaction */
function identity({ id, producerId, epoch }) {
  return [h("span", { class: "name" }, id), note(`Producer ${producerId}, epoch ${epoch}`)];
}

/** @param {Written} topic */
function written({ topic, partitions, partitionCount }) {
  return h(
    "div",
    {},
    topicLink(topic),
    ` [${partitions.join(", ")}${partitionCount > partitions.length ? ", …" : ""}]`,
  );
}

/** @param {string} name */
function groupLink(name) {
  return h("div", {}, h("a", { class: "name", href: href("group", { name }) }, name));
}

/** @param {Element[]} shown @param {number} total */
function lines(shown, total) {
  return total ? [shown, total > shown.length && note(`and ${count(total - shown.length)} more`)] : UNKNOWN;
}
