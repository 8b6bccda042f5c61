// SPDX-License-Identifier: Apache-2.0
import { topicLink } from "../lib/cluster.js";
import { badge, card, note, notice, prose, search, table, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { count, duration } from "../lib/format.js";
import { panel } from "../lib/panel.js";
/** @import { Page, Tone } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{lag?: Long, recoveryPointMs?: Long}} Progress
 * @typedef {Progress & {name: string, source: string, phase: string, topics: number, problem?: string}} Link
 * @typedef {Progress & {link: string, topic: string, partition: number, state: string, message: string}} Partition
 */

/** @type {Record<string, Tone | undefined>} */
const TONES = { copying: "good", promoted: "good", paused: "warn", retrying: "warn", stopped: "bad" };

/** @type {View} */
export const mirrors = (params) => [
  toolbar(search("Filter topics")),
  panel({ route: "mirrors", params, everyMs: 3000 }, render),
];

/** The links, after a notice for each that has a problem. @param {Link[]} links */
export function linkCard(links) {
  const linkRows = table(links, "No link copies topics into this cluster. Add one with 'tidemark mirror create'.", [
    ["Link", ({ name }) => h("strong", {}, name)],
    ["Phase", ({ phase, problem }) => badge(problem ? "warn" : "good", phase)],
    ["Source", ({ source }) => source.split(",").map((address) => h("div", {}, address)), "mono"],
    ["Topics", ({ topics }) => count(topics), "number"],
    ["Lag at last contact", ({ lag }) => count(lag), "number"],
    ["Recovery point", ({ recoveryPointMs }) => duration(recoveryPointMs), "number"],
  ]);
  return [
    links.map(
      ({ name, problem }) => problem && notice("warn", `Link ${name} is not copying everything`, prose(problem)),
    ),
    card("Links into this cluster", linkRows),
  ];
}

/** @param {{links: Link[], partitions: Page<Partition>}} data */
function render({ links, partitions }) {
  const partitionRows = table(partitions, "No topic is mirrored yet.", [
    ["Topic", ({ topic }) => topicLink(topic)],
    ["Partition", ({ partition }) => partition],
    ["Link", ({ link }) => link],
    ["State", ({ state, message }) => [badge(TONES[state] ?? "neutral", state), message && note(message)]],
    ["Lag at last contact", ({ lag }) => count(lag), "number"],
    ["Recovery point", ({ recoveryPointMs }) => duration(recoveryPointMs), "number"],
  ]);
  return [linkCard(links), links.length > 0 && card("Partitions", partitionRows)];
}
