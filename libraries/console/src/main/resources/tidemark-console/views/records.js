// SPDX-License-Identifier: Apache-2.0
// The record browser, a tab of the topic view.
import { poll } from "../lib/api.js";
import { card, empty, field, notice, pageLinks, select, tag, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { downloads } from "../lib/download.js";
import { bytes, count, hexDump, indentJson, plural, timestamp } from "../lib/format.js";
import { current, href, hrefWith } from "../lib/location.js";
import { panel } from "../lib/panel.js";
/** @import { OffsetRange } from "../lib/cluster.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { Params } from "../lib/location.js" */
/** @import { Panel, View } from "../lib/panel.js" */

/**
 * @typedef {{size: number, truncated: boolean, text?: string, hex?: string}} Payload
 * @typedef {{schemaId: number, format?: string, json?: string, truncated: boolean, problem?: string}} Decoded
 * @typedef {{partition: number, offset: Long, timestampMs: Long, key?: Payload, value?: Payload,
 *   headers: {key: Payload, value?: Payload}[], headerCount: number, decodedKey?: Decoded,
 *   decodedValue?: Decoded}} LogRecord
 */

const STARTS = {
  newest: "Newest",
  oldest: "Oldest",
  offset: "From offset",
  before: "Before offset",
  time: "From time",
  only: "One whole record",
  live: "Live",
};
export const ISOLATION = { "": "Committed", read_uncommitted: "Also open and aborted" };
const HEADINGS = ["Timestamp (UTC)", "Partition", "Offset", "Key", "Value"];
const PREVIEW_CHARS = 512;
const LIVE_RECORDS_MAX = 200;

/** @type {View} */
export const records = ({ name, partition, from, offset, at, isolation }) => {
  const byOffset = from === "offset" || from === "before" || from === "only";
  const time = from === "time" ? millis(at) : "";
  const params = { name, partition, from, time, offset: byOffset ? offset : "", isolation };
  return [
    toolbar(
      field("Partition", "partition", { inputmode: "numeric", placeholder: "All", size: 6 }),
      select("Show", "from", STARTS),
      byOffset && field("Offset", "offset", { inputmode: "numeric", placeholder: "0", size: 20 }),
      from === "time" && field("UTC", "at", { type: "datetime-local", step: 1 }),
      select("Records", "isolation", ISOLATION),
      h("button", {}, "Reload"),
    ),
    ...(from === "only" ? [downloads(params)] : []),
    from === "live"
      ? live({ name, partition, isolation })
      : from === "only"
        ? panel({ route: "record", params }, whole)
        : panel({ route: "records", params }, render),
  ];
};

/** Each request continues at the cursor that the last one returned. @param {Params} params @returns {Panel} */
function live(params) {
  return (slot, signal) => {
    /** @type {LogRecord[]} */
    let items = [];
    let shown = items;
    let skipped = 0n;
    /** The newest items, which a pause has kept from being shown. */
    let unseen = 0;
    /** @type {Set<string>} */
    const gaps = new Set();
    /** @type {unknown} */
    let added;
    /**
     * @param {{items: LogRecord[], cursor: string, skipped: Long, gaps: string[], held: Long,
     *   isNewTopic: boolean}} step
     */
    const add = (step) => {
      // After a failure, the panel renders the last step again.
      if (step !== added) {
        added = step;
        params.cursor = step.cursor;
        items = [...step.items, ...(step.isNewTopic ? [] : items)].slice(0, LIVE_RECORDS_MAX);
        unseen += step.items.length;
        skipped += BigInt(step.skipped) + BigInt(Math.max(0, unseen - LIVE_RECORDS_MAX));
        unseen = Math.min(unseen, LIVE_RECORDS_MAX);
        step.gaps.forEach((gap) => gaps.add(gap));
      }
      const isPaused = shown.length > 0 && slot.querySelector(".record[open]");
      if (!isPaused) [shown, unseen] = [items, 0];
      const state = `${isPaused ? "Paused while a record is open" : "Live"} · ${plural(shown.length, "record")}`;
      const sample = skipped > 0n ? ` · ${plural(Number(skipped), "record")} skipped` : "";
      const list = shown.length ? recordList(shown) : empty("Waiting for new records.");
      // The card comes first, so that a new notice does not replace an open record.
      return [card("", pageLinks(state + sample, {}), list), omissions([...gaps], step.held)];
    };
    /** @type {string | undefined} */
    let retractions;
    poll({ route: "retractions", params: { name: params.name }, everyMs: 3000 }, signal, (result) => {
      const latest = result.failure ? retractions : JSON.stringify(result.data);
      if (retractions !== undefined && latest !== retractions) {
        [items, shown, unseen] = [[], [], 0];
        gaps.add("The topic's retractions have changed, so the earlier records were cleared.");
      }
      retractions = latest;
    });
    panel({ route: "tail", params, everyMs: 1000, rendersRepeats: true }, add)(slot, signal);
  };
}

/** @param {LogRecord} record */
function whole(record) {
  const place = `Partition ${record.partition} · Offset ${count(record.offset)} · ${timestamp(record.timestampMs)} UTC`;
  return card("", pageLinks(place, {}), h("div", { class: "record whole" }, h("div", {}, parts(record))));
}

/** @param {LogRecord} record */
function parts(record) {
  const { key, value, decodedKey, decodedValue } = record;
  return [section("Key", key, decodedKey), section("Value", value, decodedValue), headerSection(record)];
}

/** The value of a field for a time in UTC, in milliseconds. @param {string | undefined} text */
export function millis(text) {
  return text ? String(Math.max(0, Date.parse(`${text}Z`))) : "";
}

/** @param {{items: LogRecord[], range?: OffsetRange, gaps: string[], held: Long}} page */
function render({ items, range, gaps, held }) {
  const content = items.length ? [paging(items, range, held), recordList(items)] : empty("No records found.");
  return [omissions(gaps, held), card("", content)];
}

/** Notices on the records that were not read. @param {string[]} gaps @param {Long} held */
export function omissions(gaps, held) {
  const link = h("a", { href: href("transactions", { q: current().params.name }) }, "Show the transactions");
  const all = h("a", { href: hrefWith({ isolation: "read_uncommitted" }) }, "include their records");
  const text = [`Offsets after the last stable offset: ${count(held)}. `, link, ", or ", all, "."];
  return [
    gaps.length > 0 && notice("warn", "Some records may be missing", gaps.join(" ")),
    held !== "0" && notice("neutral", "Open transactions block the newest records", text),
  ];
}

/** @param {LogRecord[]} items */
export function recordList(items) {
  const labels = HEADINGS.map((text) => h("span", {}, text));
  return h("div", { class: "scroll" }, h("div", { class: "record-head" }, labels), items.map(row));
}

/** @param {LogRecord[]} items @param {OffsetRange | undefined} range @param {Long} held */
function paging(items, range, held) {
  const shown = plural(items.length, "record");
  if (!range) return pageLinks(`${shown}. Enter a partition to page through its log.`, {});
  const offsets = items.map((item) => BigInt(item.offset)).sort((a, b) => Number(a - b));
  const [start, end] = [offsets[0], offsets[offsets.length - 1] + 1n];
  const stable = held === "0" ? "" : ` · Last stable ${count(range.end)}`;
  const highWatermark = count(String(BigInt(range.end) + BigInt(held)));
  return pageLinks(`${shown} · Log start ${count(range.start)}${stable} · High watermark ${highWatermark}`, {
    Older: start > BigInt(range.start) && hrefWith({ from: "before", offset: String(start) }),
    Newer: end < BigInt(range.end) && hrefWith({ from: "offset", offset: String(end) }),
  });
}

/** @param {LogRecord} record */
function row(record) {
  const { partition, offset, timestampMs, key, value, decodedKey, decodedValue } = record;
  const cells = [timestamp(timestampMs), partition, offset, preview(key, decodedKey), preview(value, decodedValue)];
  const spans = cells.map((cell) => h("span", {}, cell));
  const { name, isolation } = current().params;
  const target = href("topic", { name, partition: String(partition), from: "only", offset, isolation });
  const body = h(
    "div",
    {},
    parts(record),
    h("p", { class: "more" }, h("a", { href: target }, "Show or download the whole record")),
  );
  return h("details", { class: "record", "data-key": `${partition}/${offset}` }, h("summary", {}, spans), body);
}

/** @param {Payload | undefined} payload @param {Decoded} [decoded] */
function preview(payload, decoded, charsMax = PREVIEW_CHARS) {
  if (decoded?.json) return decoded.json.slice(0, charsMax);
  if (!payload?.size) return tag(payload ? "empty" : "null");
  const { text, hex = "", truncated } = payload;
  const start = text?.slice(0, charsMax) ?? [tag("hex"), hex.slice(0, charsMax).replace(/../g, " $&")];
  return [start, truncated && "…"];
}

/** @param {string} heading @param {Payload | undefined} payload @param {Decoded | undefined} decoded */
function section(heading, payload, decoded) {
  if (!payload?.size) return h("h3", {}, heading, preview(payload));
  if (decoded?.json) {
    const facts = [decoded.format, `schema ${decoded.schemaId}`, bytes(payload.size), decoded.truncated && "truncated"];
    return [titled(heading, facts), h("pre", {}, indentJson(decoded.json))];
  }
  const { size, truncated, text = "", hex } = payload;
  const facts = [hex ? "binary" : "UTF-8", bytes(size), integer(payload), truncated && "truncated"];
  const reason =
    decoded && h("p", { class: "muted" }, `Not decoded with schema ${decoded.schemaId}: ${decoded.problem}`);
  return [titled(heading, facts), reason, h("pre", {}, hex ? hexDump(hex) : indentJson(text))];
}

/** Kafka's integer and long serializers write these sizes, big-endian. @param {Payload} payload */
function integer({ size, hex }) {
  return hex && [4, 8].includes(size) && `as int${size * 8}: ${BigInt.asIntN(size * 8, BigInt(`0x${hex}`))}`;
}

/** @param {string} heading @param {(string | false | undefined)[]} facts */
function titled(heading, facts) {
  const tags = facts.map((fact) => fact && tag(fact));
  return h("h3", {}, heading, tags);
}

/** @param {LogRecord} record */
function headerSection({ headers, headerCount }) {
  const lines = headers.map(({ key, value }) => {
    const number = value && integer(value);
    const name = h("strong", {}, preview(key, undefined, Infinity));
    return h("div", {}, name, ": ", preview(value, undefined, Infinity), number && [" ", tag(number)]);
  });
  const limit = headerCount > headers.length && tag(`first ${headers.length} of ${count(headerCount)}`);
  return headerCount > 0 && [h("h3", {}, "Headers", limit), h("pre", {}, lines)];
}
