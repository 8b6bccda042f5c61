// SPDX-License-Identifier: Apache-2.0
// What keeps a group from advancing, in words.
import { badge, card, prose } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { count, duration } from "../lib/format.js";
import { href } from "../lib/location.js";
import { LONG_OPEN_MS } from "./transactions.js";
/** @import { Tone } from "../lib/components.js" */
/** @import { Content } from "../lib/dom.js" */
/** @import { Long } from "../lib/format.js" */

/**
 * @typedef {{topic: string, partition: number, offset?: Long}} Place
 * @typedef {{cause: string, name: string, clientId: string, places: Place[], placeCount: number, offsets: Long,
 *   ageMs?: Long, timeoutMs?: Long, wording: {label: string, what: string, remedy: string}}} Blocker
 */

/** @type {Record<string, (blocker: Blocker) => Content>} */
const PLACEHOLDERS = {
  places,
  offsets,
  member,
  transaction,
  age: ({ ageMs }) => duration(ageMs),
  timeout: ({ timeoutMs }) => duration(timeoutMs),
};

/** @param {Blocker[]} blockers */
export function blockerCard(blockers) {
  return blockers.length > 0 && card("What blocks this group", blockers.map(row));
}

/** @param {Blocker} blocker */
function row(blocker) {
  const { label, what, remedy } = blocker.wording;
  const text = h("div", {}, h("p", {}, fill(what, blocker)), h("p", { class: "muted" }, fill(remedy, blocker)));
  return h(
    "div",
    { class: "finding blocker", "data-key": `${blocker.cause}/${blocker.name}` },
    badge(toneOf(blocker), label),
    text,
  );
}

/** @param {string} template @param {Blocker} blocker */
function fill(template, blocker) {
  return template.split(/\{(\w+)\}/).map((part, index) => (index % 2 ? PLACEHOLDERS[part](blocker) : prose(part)));
}

/** @param {Blocker} blocker */
function places({ cause, places: shown, placeCount }) {
  // Elsewhere, aborted records would pass for the one at which a consumer is stuck.
  const isolation = cause === "TRANSACTION" ? "read_uncommitted" : "";
  const links = shown.map(({ topic, partition, offset }, index) => {
    const records = { partition: String(partition), from: "offset", offset, isolation };
    const target = href("topic", { name: topic, ...(offset ? records : { tab: "partitions" }) });
    return [index > 0 && ", ", h("a", { href: target }, `${topic}-${partition}`, offset && ` at ${count(offset)}`)];
  });
  return [links, placeCount > shown.length && ` and ${count(placeCount - shown.length)} more`];
}

/** @param {Blocker} blocker */
function offsets({ offsets: number }) {
  return `${count(number)} ${number === "1" ? "offset" : "offsets"}`;
}

/** @param {Blocker} blocker */
function member({ name, clientId }) {
  return ["Member ", h("strong", {}, name), clientId && ` (client ${clientId})`];
}

/** @param {Blocker} blocker */
function transaction({ name, ageMs }) {
  const link = h("a", { href: href("transactions", { q: name }) }, h("strong", {}, name));
  return name ? ["Transaction ", link, `, open for ${duration(ageMs)},`] : "An open transaction";
}

/** @param {Blocker} blocker @returns {Tone} */
function toneOf({ cause, ageMs }) {
  if (["OFFLINE", "UNDER_MIN_ISR"].includes(cause)) return "bad";
  const isYoung = ageMs !== undefined && Number(ageMs) < LONG_OPEN_MS;
  return isYoung && ["TRANSACTION", "PENDING_OFFSETS"].includes(cause) ? "neutral" : "warn";
}
