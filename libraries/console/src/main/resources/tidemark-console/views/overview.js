// SPDX-License-Identifier: Apache-2.0
import { brokerBadge, clusterStats } from "../lib/cluster.js";
import { badge, bar, card, notice, table, tag } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { findingGroup } from "../lib/findings.js";
import { UNKNOWN, bytes, count } from "../lib/format.js";
import { href } from "../lib/location.js";
import { panel } from "../lib/panel.js";
import { linkCard } from "./mirrors.js";
/** @import { Cluster, Site } from "../lib/cluster.js" */
/** @import { FindingGroup } from "../lib/findings.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/** @type {View} */
export const overview = () => [
  panel({ route: "cluster", everyMs: 1000 }, clusterStats),
  panel({ route: "mirrors", everyMs: 3000 }, ({ links }) => links.length > 0 && linkCard(links)),
  panel({ route: "health", everyMs: 3000 }, health),
  panel({ route: "cluster", everyMs: 1000 }, (cluster) => [siteTable(cluster), brokerTable(cluster)]),
  panel({ route: "disks", everyMs: 10_000 }, diskTable),
];

/** @param {FindingGroup[]} groups */
function health(groups) {
  if (groups.length) return card("Health findings", groups.map(findingGroup));
  return notice("good", "The cluster is healthy", [
    "The quorum, brokers and partitions have no problems. ",
    h("a", { href: href("protection") }, "See which failures each topic would survive."),
  ]);
}

/** @param {Cluster} cluster */
function siteTable({ sites, controller, partitions }) {
  if (!sites.length) return false;
  const rows = table(sites, "", [
    ["Site", ({ rack, primary }) => [h("strong", {}, rack), primary && tag("primary")]],
    // Without a controller no failure is recorded.
    ["State", (site) => (controller < 0 ? UNKNOWN : siteBadge(site))],
    ["Brokers up", ({ brokersUp, brokers }) => `${brokersUp} of ${brokers}`, "number"],
    ["Leaders", ({ leaders }) => bar(count(leaders), leaders, partitions), "number"],
    ["In sync", ({ inSync, partitions: all }) => bar(`${count(inSync)} of ${count(all)}`, inSync, all), "number"],
  ]);
  return card("Sites", rows);
}

/** @param {Site} site */
function siteBadge({ brokersUp, inSync, partitions }) {
  if (brokersUp === 0) return badge("bad", "down");
  return inSync < partitions ? badge("warn", "out of sync") : badge("good", "in sync");
}

/** @param {Cluster} cluster */
function brokerTable({ brokers, controller, partitions }) {
  const rows = table(brokers, "No broker is registered.", [
    ["Broker", ({ id }) => [h("strong", {}, `Broker ${id}`), id === controller && tag("controller")]],
    ["State", brokerBadge],
    ["Address", ({ address }) => address, "mono"],
    ["Rack", ({ rack }) => rack || UNKNOWN],
    ["Leaders", ({ leaders }) => bar(count(leaders), leaders, partitions), "number"],
    ["In sync", ({ inSync, replicas }) => bar(`${count(inSync)} of ${count(replicas)}`, inSync, replicas), "number"],
  ]);
  return card("Brokers", rows);
}

/** @param {Record<string, {usableBytes: Long, totalBytes: Long}>} byBroker */
function diskTable(byBroker) {
  const disks = Object.entries(byBroker).map(([id, { usableBytes, totalBytes }]) => {
    const percent = Math.round(100 - (100 * Number(usableBytes)) / Math.max(1, Number(totalBytes)));
    return { id, usableBytes, totalBytes, percent };
  });
  const rows = table(disks, "No disk reports: the brokers are unreachable, or you may not describe them.", [
    ["Broker", ({ id }) => h("strong", {}, `Broker ${id}`)],
    ["Capacity", ({ totalBytes }) => bytes(totalBytes), "number"],
    ["Free", ({ usableBytes }) => bytes(usableBytes), "number"],
    ["Used", ({ percent }) => bar(`${percent}%`, percent, 100), "number"],
  ]);
  return card("Disks", rows);
}
