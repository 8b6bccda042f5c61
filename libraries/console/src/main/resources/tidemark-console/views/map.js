// SPDX-License-Identifier: Apache-2.0
// The replica map: for each topic, a grid with a row per broker and a column per partition.
import { PARTITION_STATES, brokerBadge, topicLink } from "../lib/cluster.js";
import { card, empty, field, note, pager, search, toolbar } from "../lib/components.js";
import { byId, h, patch } from "../lib/dom.js";
import { count } from "../lib/format.js";
import { panel } from "../lib/panel.js";
/** @import { Broker, Cluster, Partition } from "../lib/cluster.js" */
/** @import { Page } from "../lib/components.js" */
/** @import { View } from "../lib/panel.js" */

const COLUMNS_MAX = 25;
const HINT = "Point at a cell, or use Tab and the arrow keys, to inspect a partition.";
const ROLES = {
  leader: { symbol: "L", label: "Leader" },
  follower: { symbol: "•", label: "In sync" },
  lagging: { symbol: "×", label: "Out of sync" },
  joining: { symbol: "+", label: "Being added" },
  absent: { symbol: "", label: "No replica" },
};

/** @type {Record<string, [rows: number, columns: number] | undefined>} */
const MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

/** @type {Element | undefined} */
let inspected;

/** @type {View} */
export const map = (params) => [
  toolbar(
    search("Filter topics"),
    field("Problems only", "problems", { type: "checkbox", value: "on", checked: Boolean(params.problems) }),
    legend(),
  ),
  panel({ route: "map", params, everyMs: 500 }, render),
  h("p", { id: "inspector" }, HINT),
];

/** @param {{cluster: Cluster, partitions: Page<Partition>}} data */
function render({ cluster: { brokers }, partitions }) {
  queueMicrotask(showInspected);
  const grids = blocks(partitions.items).map((block) => grid(block, brokers));
  return [
    h("div", { class: "brokers" }, brokers.map(brokerCard)),
    card("", pager(partitions), grids.length ? h("div", { class: "map" }, grids) : empty("No partitions to show.")),
  ];
}

function legend() {
  const roles = Object.entries(ROLES).map(([role, { symbol, label }]) =>
    h("span", {}, h("span", { class: `cell ${role}` }, symbol), label),
  );
  return h("div", { class: "legend" }, roles);
}

/** @param {Broker} broker */
function brokerCard(broker) {
  const load = `Leads ${count(broker.leaders)} · ${count(broker.inSync)} of ${count(broker.replicas)} in sync`;
  const detail = note(broker.rack ? `${load} · ${broker.rack}` : load);
  return card("", h("strong", {}, `Broker ${broker.id}`), brokerBadge(broker), detail);
}

/** Splits partitions into runs of one topic that fit across the page. @param {Partition[]} partitions */
function blocks(partitions) {
  /** @type {Partition[][]} */
  const runs = [];
  for (const partition of partitions) {
    const run = runs.at(-1);
    if (run && run[0].topic === partition.topic && run.length < COLUMNS_MAX) run.push(partition);
    else runs.push([partition]);
  }
  return runs;
}

/** @param {Partition[]} partitions @param {Broker[]} brokers */
function grid(partitions, brokers) {
  const { topic, id } = partitions[0];
  const numbers = partitions.map((partition) =>
    h("th", { scope: "col", class: PARTITION_STATES[partition.state].tone }, partition.id),
  );
  const rows = brokers.map((broker, row) => {
    const name = h("th", { scope: "row", class: broker.state === "fenced" && "fenced" }, `Broker ${broker.id}`);
    const cells = partitions.map((partition, column) => cell(partition, broker.id, row + column === 0));
    return h("tr", { "data-broker": broker.id }, name, cells);
  });
  const body = h("tbody", {}, h("tr", {}, h("td", {}), numbers), rows);
  const heading = h("h3", {}, topicLink(topic, "partitions"), worstState(partitions));
  return h("div", { "data-key": `${topic}/${id}` }, heading, h("table", { role: "grid", "aria-label": topic }, body));
}

/** @param {Partition[]} partitions */
function worstState(partitions) {
  for (const [state, { tone, label }] of Object.entries(PARTITION_STATES).reverse()) {
    const affected = partitions.filter((partition) => partition.state === state).length;
    if (affected && tone !== "good") return h("span", { class: tone }, `${affected} ${label}`);
  }
  return h("span", { class: "neutral" }, `${partitions.length} in sync`);
}

/** @param {Partition} partition @param {number} broker @param {boolean} isTabStop */
function cell(partition, broker, isTabStop) {
  const { topic, id, state, leader, leaderEpoch, isr, minIsr } = partition;
  const role = roleOf(partition, broker);
  const label = [
    `${topic}-${id} is ${PARTITION_STATES[state].label}`,
    `Broker ${broker}: ${ROLES[role].label.toLowerCase()}`,
    leader < 0 ? "No leader" : `Leader ${leader}, epoch ${leaderEpoch}`,
    `ISR [${isr.join(", ")}], minimum ${minIsr}`,
  ].join(" · ");
  return h("td", { class: `cell ${role}`, tabindex: isTabStop ? 0 : -1, "aria-label": label }, ROLES[role].symbol);
}

/** @param {Partition} partition @param {number} broker @returns {keyof typeof ROLES} */
function roleOf({ leader, isr, adding, replicas }, broker) {
  if (leader === broker) return "leader";
  if (leader >= 0 && isr.includes(broker)) return "follower";
  if (adding.includes(broker)) return "joining";
  return replicas.includes(broker) ? "lagging" : "absent";
}

function showInspected() {
  patch(byId("inspector"), (inspected?.isConnected && inspected.getAttribute("aria-label")) || HINT);
}

/** @param {Event} event */
function cellOf({ target }) {
  return target instanceof HTMLTableCellElement && target.matches(".map .cell") ? target : undefined;
}

/** @param {Event} event */
function inspect(event) {
  if (!cellOf(event)) return;
  inspected = cellOf(event);
  showInspected();
}

addEventListener("mouseover", inspect);
addEventListener("focusin", inspect);
addEventListener("keydown", (event) => {
  const from = cellOf(event);
  const row = from?.closest("tr");
  const move = MOVES[event.key];
  if (!from || !row || !move || event.altKey || event.metaKey) return;
  event.preventDefault();
  from.closest("table")?.rows[row.rowIndex + move[0]]?.cells[from.cellIndex + move[1]]?.focus();
});
