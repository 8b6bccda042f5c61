// SPDX-License-Identifier: Apache-2.0
// Types and labels of brokers and partitions, which several views share.
import { badge, stats } from "./components.js";
import { h } from "./dom.js";
import { UNKNOWN, count } from "./format.js";
import { href } from "./location.js";
/** @import { Tone } from "./components.js" */
/** @import { Long } from "./format.js" */

/**
 * @typedef {keyof typeof PARTITION_STATES} PartitionState
 * @typedef {{start: Long, end: Long}} OffsetRange
 * @typedef {{topic: string, id: number, state: PartitionState, leader: number, leaderEpoch: number,
 *   replicas: number[], isr: number[], adding: number[], minIsr: number}} Partition
 * @typedef {{id: number, address: string, rack: string, state: string, leaders: number, replicas: number,
 *   inSync: number}} Broker
 * @typedef {{rack: string, primary: boolean, brokers: number, brokersUp: number, leaders: number, partitions: number,
 *   inSync: number}} Site
 * @typedef {{id: string, controller: number, brokers: Broker[], topics: number, partitions: number,
 *   states: Record<PartitionState, number>, sites: Site[]}} Cluster
 */

export const PARTITION_STATES = /** @type {const} */ ({
  IN_SYNC: { tone: "good", label: "in sync" },
  UNDER_REPLICATED: { tone: "warn", label: "under-replicated" },
  UNDER_MIN_ISR: { tone: "bad", label: "under min ISR" },
  OFFLINE: { tone: "bad", label: "offline" },
});

/** @param {PartitionState} state */
export function partitionBadge(state) {
  return badge(PARTITION_STATES[state].tone, PARTITION_STATES[state].label);
}

/** @param {Broker} broker */
export function brokerBadge({ state }) {
  return state === "live" ? badge("good", state) : badge(state === "fenced" ? "bad" : "warn", state);
}

/** @param {string} name @param {string} [tab] */
export function topicLink(name, tab) {
  return h("a", { href: href("topic", { name, tab }), class: "name" }, name);
}

/** @param {Cluster} cluster */
export function clusterStats({ controller, brokers, topics, partitions, states }) {
  const up = brokers.filter((broker) => broker.state !== "fenced").length;
  // Without a controller no failure is recorded, so a count of 0 would mean nothing.
  /** @param {string} text @param {Tone | false} tone @returns {[string, Tone | false]} */
  const ifCurrent = (text, tone) => (controller < 0 ? [UNKNOWN, false] : [text, tone]);
  return stats([
    ["Brokers up", ...ifCurrent(`${up} of ${brokers.length}`, up < brokers.length && "warn")],
    ["Topics", count(topics)],
    ["Partitions", count(partitions)],
    ["Under-replicated", ...ifCurrent(count(states.UNDER_REPLICATED), states.UNDER_REPLICATED > 0 && "warn")],
    ["Under min ISR", ...ifCurrent(count(states.UNDER_MIN_ISR), states.UNDER_MIN_ISR > 0 && "bad")],
    ["Offline", ...ifCurrent(count(states.OFFLINE), states.OFFLINE > 0 && "bad")],
  ]);
}
