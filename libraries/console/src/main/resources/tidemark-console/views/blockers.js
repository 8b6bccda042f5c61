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
 *   shared: boolean, ageMs?: Long, timeoutMs?: Long}} Blocker
 * @typedef {[tone: Tone, label: string, what: Content, remedy: string]} Wording
 */

/** @type {Record<string, (blocker: Blocker) => Wording>} */
const CAUSES = {
  OFFLINE: (each) => [
    "bad",
    "Offline",
    ["There is no leader for ", places(each), "."],
    "Restart a broker that has a replica; 'tidemark doctor' names it.",
  ],
  RESTORING: (each) => [
    "warn",
    "Restoring",
    ["A restore is still writing ", places(each), "."],
    "The topic can be read when the restore is complete.",
  ],
  TRANSACTION: (each) => [
    toneOfTransaction(each),
    "Blocked",
    [
      transaction(each),
      ` ${each.shared ? "is one of several that together block" : "blocks"} ${offsets(each)} of `,
      places(each),
      ".",
    ],
    each.shared
      ? `A read_committed consumer stops at the first record of each until it ends. ${ending(each)}`
      : `A read_committed consumer stops there until the transaction ends. ${ending(each)}`,
  ],
  PENDING_OFFSETS: (each) => [
    toneOfTransaction(each),
    "Pending",
    [transaction(each), " has sent offsets for this group."],
    `A consumer that takes over their partitions waits until the transaction ends. ${ending(each)}`,
  ],
  NO_MEMBERS: (each) => [
    "warn",
    "No reader",
    [`The group has no members, and ${offsets(each)} left to read in `, places(each), "."],
    "Start a consumer. One that assigns partitions itself is not a member, and may be running.",
  ],
  REVOKING: (each) => [
    "warn",
    "Rebalance",
    [member(each), " has yet to give up ", places(each), "."],
    "The next owner waits until this member polls again, or until its rebalance timeout.",
  ],
  REBALANCING: () => [
    "warn",
    "Rebalance",
    "The members have yet to take up a new assignment.",
    "If this lasts, look for a member that restarts often or polls less often than max.poll.interval.ms.",
  ],
  AWAY: (each) => [
    "warn",
    "Away",
    [member(each), " has left, and keeps ", places(each), "."],
    "The partitions of a static member move only when its session times out. Restart it.",
  ],
  UNASSIGNED: (each) => [
    "warn",
    "No reader",
    ["No member is assigned ", places(each), `, with ${offsets(each)} left to read.`],
    "Check that the members subscribe to the topic.",
  ],
  NO_COMMITS: (each) => [
    "warn",
    "No commit",
    [member(each), ` has not committed for ${duration(each.ageMs)} in `, places(each), "."],
    "It may be failing on the record at that offset or a later one, or have paused the partition. Check its log.",
  ],
  NO_FIRST_COMMIT: (each) => [
    "warn",
    "No commit",
    [member(each), " has no commit yet in ", places(each), `, with up to ${offsets(each)} left to read.`],
    "If this lasts, it may be failing on its first record; check its log. One that began at the end " +
      "(auto.offset.reset=latest) may have had nothing to commit.",
  ],
  BEYOND_END: (each) => [
    "warn",
    "Past the end",
    ["The committed offset is beyond the end of ", places(each), "."],
    "A consumer that starts there applies auto.offset.reset. Choose an offset with 'tidemark group reset'.",
  ],
  DELETED: (each) => [
    "warn",
    "Deleted",
    [`The group is ${offsets(each)} before the log start of `, places(each), "."],
    "Those records are gone. A consumer that starts there applies auto.offset.reset, and fails if that is none.",
  ],
  UNDER_MIN_ISR: (each) => [
    "bad",
    "Min ISR",
    ["Too few replicas are in sync in ", places(each), "."],
    "No new record becomes readable until another replica catches up; see 'tidemark doctor'.",
  ],
};

/** @param {Blocker[]} blockers */
export function blockerCard(blockers) {
  return blockers.length > 0 && card("What blocks this group", blockers.map(row));
}

/** @param {Blocker} blocker */
function row(blocker) {
  const [tone, label, what, remedy] = CAUSES[blocker.cause](blocker);
  const text = h("div", {}, h("p", {}, what), h("p", { class: "muted" }, prose(remedy)));
  return h(
    "div",
    { class: "finding blocker", "data-key": `${blocker.cause}/${blocker.name}` },
    badge(tone, label),
    text,
  );
}

/** @param {Blocker} blocker */
function places({ places: shown, placeCount }) {
  const links = shown.map(({ topic, partition, offset }, index) => {
    const records = { partition: String(partition), from: "offset", offset, isolation: "read_uncommitted" };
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
function toneOfTransaction({ ageMs }) {
  return ageMs !== undefined && Number(ageMs) < LONG_OPEN_MS ? "neutral" : "warn";
}

/** @param {Blocker} blocker */
function ending({ name, timeoutMs }) {
  return name
    ? `It times out after ${duration(timeoutMs)}; 'tidemark transaction abort' ends it now.`
    : "It has just begun or ended, or you may not describe its transactional id.";
}
