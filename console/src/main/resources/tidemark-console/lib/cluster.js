// SPDX-License-Identifier: Apache-2.0
// Types and labels of brokers and partitions, which several views share.
import { badge, stats } from "./components.js";
import { h } from "./dom.js";
import { count } from "./format.js";
import { href } from "./location.js";
/** @import { Long } from "./format.js" */

/**
 * @typedef {keyof typeof PARTITION_STATES} PartitionState
 * @typedef {{start: Long, end: Long}} OffsetRange
 * @typedef {{topic: string, id: number, state: PartitionState, leader: number, leaderEpoch: number,
 *   replicas: number[], isr: number[], adding: number[], minIsr: number}} Partition
 * @typedef {{id: number, address: string, rack: string, state: string, leaders: number, replicas: number,
 *   inSync: number}} Broker
 * @typedef {{id: string, controller: number, brokers: Broker[], topics: number, partitions: number,
 *   states: Record<PartitionState, number>}} Cluster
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
export function clusterStats({ brokers, topics, partitions, states }) {
  const up = brokers.filter((broker) => broker.state !== "fenced").length;
  return stats([
    ["Brokers up", `${up} of ${brokers.length}`, up < brokers.length && "warn"],
    ["Topics", count(topics)],
    ["Partitions", count(partitions)],
    ["Under-replicated", count(states.UNDER_REPLICATED), states.UNDER_REPLICATED > 0 && "warn"],
    ["Under min ISR", count(states.UNDER_MIN_ISR), states.UNDER_MIN_ISR > 0 && "bad"],
    ["Offline", count(states.OFFLINE), states.OFFLINE > 0 && "bad"],
  ]);
}
