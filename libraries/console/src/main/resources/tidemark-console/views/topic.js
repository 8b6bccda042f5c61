// SPDX-License-Identifier: Apache-2.0
import { partitionBadge } from "../lib/cluster.js";
import { card, note, stats, table, tag } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { bytes, capitalize, count } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
import { groups } from "./groups.js";
import { checklist } from "./protection.js";
import { records } from "./records.js";
import { retractionNotice, retractions } from "./retractions.js";
import { searchRecords } from "./search.js";
import { sizeColumns } from "./topics.js";
/** @import { OffsetRange, Partition } from "../lib/cluster.js" */
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */
/** @import { TierSizes, Topic } from "./topics.js" */

/** @type {Record<string, View>} */
const TABS = {
  records: (params) => [retractionNotice(params.name), ...records(params)],
  search: (params) => [retractionNotice(params.name), ...searchRecords(params)],
  partitions: (params) => [panel({ route: "partitions", params, everyMs: 2000 }, partitionTable)],
  groups: (params) => groups({ ...params, topic: params.name }),
  retractions,
  protection: checklist,
  configuration: (params) => [panel({ route: "configs", params, everyMs: 10_000 }, configTable)],
};

/** @type {View} */
export const topic = (params) => {
  const { name } = params;
  const active = Object.keys(TABS).find((tab) => tab === params.tab) ?? "records";
  const links = Object.keys(TABS).map((tab) =>
    h("a", { href: href("topic", { name, tab }), "aria-current": tab === active && "page" }, capitalize(tab)),
  );
  return [
    panel({ route: "topic", params: { name }, everyMs: 2000 }, summary),
    h("nav", { class: "tabs", "aria-label": "Topic" }, links),
    ...TABS[active](params),
  ];
};

/** @param {Topic} topic */
function summary({ state, mode, partitions, replicationFactor, minIsr, sizeBytes, tier }) {
  /** @type {[string, string][]} */
  const sizes = tier
    ? [
        ["Local", bytes(sizeBytes)],
        ["Remote", bytes(tier.remoteBytes)],
        ["Backlog", bytes(tier.backlogBytes)],
      ]
    : [["Size", bytes(sizeBytes)]];
  return stats([
    ["Health", partitionBadge(state)],
    ["Mode", capitalize(mode)],
    ["Partitions", count(partitions)],
    ["Replicas", replicationFactor],
    ["Min ISR", minIsr],
    ...sizes,
  ]);
}

/**
 * @param {Page<{placement: Partition, range?: OffsetRange, lastStableOffset?: Long, sizeBytes?: Long,
 *   tier?: TierSizes}>} page
 */
function partitionTable(page) {
  const rows = table(page, "The topic has no partitions.", [
    ["Partition", ({ placement }) => recordsLink(placement)],
    ["Health", ({ placement }) => partitionBadge(placement.state)],
    ["Leader", ({ placement }) => (placement.leader < 0 ? "None" : `Broker ${placement.leader}`)],
    ["Replicas", ({ placement }) => `[${placement.replicas.join(", ")}]`],
    ["ISR", ({ placement }) => `[${placement.isr.join(", ")}]`],
    ["Epoch", ({ placement }) => placement.leaderEpoch, "number"],
    ["Log start", ({ range }) => count(range?.start), "number"],
    ["Last stable", ({ lastStableOffset }) => count(lastStableOffset), "number"],
    ["High watermark", ({ range }) => count(range?.end), "number"],
    ...sizeColumns(page),
  ]);
  return card("", rows);
}

/** @param {Partition} partition */
function recordsLink({ topic: name, id }) {
  return h("a", { class: "name", href: href("topic", { name, partition: String(id) }) }, id);
}

/** @param {{name: string, value: string, source: string, documentation: string}[]} configs */
function configTable(configs) {
  const rows = table(configs, "The topic has no settings.", [
    ["Setting", ({ name, documentation }) => [h("strong", {}, name), note(documentation)]],
    ["Value", ({ value }) => value, "mono"],
    ["Source", ({ source }) => (source === "default" ? note(source) : tag(source))],
  ]);
  return card("", rows);
}
