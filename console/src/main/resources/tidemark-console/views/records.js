// SPDX-License-Identifier: Apache-2.0
// The record browser, a tab of the topic view.
import { card, empty, field, notice, pageLinks, select, tag, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { bytes, count, hexDump, indentJson, plural, timestamp } from "../lib/format.js";
import { hrefWith } from "../lib/location.js";
import { panel } from "../lib/panel.js";
/** @import { OffsetRange } from "../lib/cluster.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{size: number, truncated: boolean, text?: string, hex?: string}} Payload
 * @typedef {{partition: number, offset: Long, timestampMs: Long, key?: Payload, value?: Payload,
 *   headers: {key: Payload, value?: Payload}[], headerCount: number}} LogRecord
 */

const STARTS = {
  newest: "Newest",
  oldest: "Oldest",
  offset: "From offset",
  before: "Before offset",
  time: "From time",
};
const HEADINGS = ["Timestamp (UTC)", "Partition", "Offset", "Key", "Value"];
const PREVIEW_CHARS = 512;

/** @type {View} */
export const records = ({ name, partition, from, offset, at }) => {
  const byOffset = from === "offset" || from === "before";
  const time = from === "time" && at ? String(Math.max(0, Date.parse(`${at}Z`))) : "";
  return [
    toolbar(
      field("Partition", "partition", { inputmode: "numeric", placeholder: "All", size: 6 }),
      select("Show", "from", STARTS),
      byOffset && field("Offset", "offset", { inputmode: "numeric", placeholder: "0", size: 20 }),
      from === "time" && field("UTC", "at", { type: "datetime-local", step: 1 }),
      h("button", {}, "Reload"),
    ),
    panel({ route: "records", params: { name, partition, from, time, offset: byOffset ? offset : "" } }, render),
  ];
};

/** @param {{items: LogRecord[], range?: OffsetRange, gaps: string[]}} page */
function render({ items, range, gaps }) {
  const warning = gaps.length > 0 && notice("warn", "Some records may be missing", gaps.join(" "));
  if (!items.length) return [warning, card("", empty("No records found."))];
  const labels = HEADINGS.map((text) => h("span", {}, text));
  const list = h("div", { class: "scroll" }, h("div", { class: "record-head" }, labels), items.map(row));
  return [warning, card("", paging(items, range), list)];
}

/** @param {LogRecord[]} items @param {OffsetRange | undefined} range */
function paging(items, range) {
  const shown = plural(items.length, "record");
  if (!range) return pageLinks(`${shown}. Enter a partition to page through its log.`, {});
  const offsets = items.map((item) => BigInt(item.offset)).sort((a, b) => Number(a - b));
  const [start, end] = [offsets[0], offsets[offsets.length - 1] + 1n];
  return pageLinks(`${shown} · Log start ${count(range.start)} · High watermark ${count(range.end)}`, {
    Older: start > BigInt(range.start) && hrefWith({ from: "before", offset: String(start) }),
    Newer: end < BigInt(range.end) && hrefWith({ from: "offset", offset: String(end) }),
  });
}

/** @param {LogRecord} record */
function row(record) {
  const { partition, offset, timestampMs, key, value } = record;
  const cells = [timestamp(timestampMs), partition, offset, preview(key), preview(value)];
  const spans = cells.map((cell) => h("span", {}, cell));
  const body = h("div", {}, section("Key", key), section("Value", value), headerSection(record));
  return h("details", { class: "record", "data-key": `${partition}/${offset}` }, h("summary", {}, spans), body);
}

/** @param {Payload | undefined} payload */
function preview(payload) {
  if (!payload?.size) return tag(payload ? "empty" : "null");
  const { text, hex = "", truncated } = payload;
  const start = text?.slice(0, PREVIEW_CHARS) ?? [tag("hex"), hex.slice(0, PREVIEW_CHARS).replace(/../g, " $&")];
  return [start, truncated && "…"];
}

/** @param {string} heading @param {Payload | undefined} payload */
function section(heading, payload) {
  if (!payload?.size) return h("h3", {}, heading, preview(payload));
  const { size, truncated, text = "", hex } = payload;
  // Kafka's integer and long serializers write these sizes, big-endian.
  const integer = hex && [4, 8].includes(size) && `as int${size * 8}: ${BigInt.asIntN(size * 8, BigInt(`0x${hex}`))}`;
  const facts = [hex ? "binary" : "UTF-8", bytes(size), integer, truncated && "truncated"];
  const tags = facts.map((fact) => fact && tag(fact));
  return [h("h3", {}, heading, tags), h("pre", {}, hex ? hexDump(hex) : indentJson(text))];
}

/** @param {LogRecord} record */
function headerSection({ headers, headerCount }) {
  const lines = headers.map(({ key, value }) => h("div", {}, h("strong", {}, preview(key)), ": ", preview(value)));
  const limit = headerCount > headers.length && tag(`first ${headers.length} of ${count(headerCount)}`);
  return headerCount > 0 && [h("h3", {}, "Headers", limit), h("pre", {}, lines)];
}
