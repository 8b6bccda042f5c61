// SPDX-License-Identifier: Apache-2.0
// The elements that views are made of.
import { h } from "./dom.js";
import { capitalize, count } from "./format.js";
import { icon } from "./icons.js";
import { current, hrefWith } from "./location.js";
/** @import { Content } from "./dom.js" */

/** @typedef {"good" | "warn" | "bad" | "neutral"} Tone */
/** @template T @typedef {{items: T[], page: number, size: number, total: number}} Page */
/** @template T @typedef {[heading: string, cell: (row: T) => Content, style?: "number" | "mono"]} Column */

/** @param {Tone} tone @param {string} text */
export function badge(tone, text) {
  return h("span", { class: `badge ${tone}` }, icon(tone), capitalize(text));
}

/** @param {string} text */
export function tag(text) {
  return h("span", { class: "tag" }, text);
}

/** A second, smaller line. @param {Content} text */
export function note(text) {
  return h("small", {}, text);
}

/** A sentence with its quoted commands set as code. @param {string} text */
export function prose(text) {
  const parts = capitalize(text).split(/['`](tidemark [^'`]*)['`]/);
  return parts.map((part, index) => (index % 2 ? h("code", {}, part) : part));
}

/** @param {Tone} tone @param {string} heading @param {Content} text */
export function notice(tone, heading, text) {
  return h("div", { class: `notice ${tone}` }, icon(tone), h("div", {}, h("strong", {}, heading), h("p", {}, text)));
}

/** @param {string} heading empty for none @param {Content[]} content */
export function card(heading, ...content) {
  return h("section", { class: "card" }, heading && h("h2", {}, heading), content);
}

/** @param {string} text */
export function empty(text) {
  const { q } = current().params;
  return h("p", { class: "empty" }, q ? `Nothing matches “${q}”.` : prose(text));
}

/** @param {[label: string, value: Content, tone?: Tone | false][]} items */
export function stats(items) {
  const tiles = items.map(([label, value, tone]) =>
    h("div", { class: tone }, h("dt", {}, label), h("dd", {}, value, tone && icon(tone))),
  );
  return h("dl", { class: "card stats" }, tiles);
}

/** A figure with a bar. @param {string} text @param {number} value @param {number} max */
export function bar(text, value, max) {
  return h("span", { class: "bar" }, text, h("progress", { value, max: Math.max(1, max), "aria-hidden": true }));
}

/** @template T @param {T[] | Page<T>} rows @param {string} ifEmpty @param {Column<T>[]} columns */
export function table(rows, ifEmpty, columns) {
  const items = Array.isArray(rows) ? rows : rows.items;
  if (!items.length) return empty(ifEmpty);
  const headings = columns.map(([heading, , style]) => h("th", { scope: "col", class: style }, heading));
  const cells = (/** @type {T} */ row) => columns.map(([, cell, style]) => h("td", { class: style }, cell(row)));
  const body = items.map((row) => h("tr", {}, cells(row)));
  const grid = h("table", { class: "list" }, h("thead", {}, h("tr", {}, headings)), h("tbody", {}, body));
  return [h("div", { class: "scroll" }, grid), !Array.isArray(rows) && pager(rows)];
}

/** @param {Page<unknown>} rows */
export function pager({ items, page, size, total }) {
  const end = page * size + items.length;
  const links = {
    Previous: page > 0 && hrefWith({ page: String(page - 1) }),
    Next: end < total && hrefWith({ page: String(page + 1) }),
  };
  return total > size && pageLinks(`${count(page * size + 1)}–${count(end)} of ${count(total)}`, links);
}

/** @param {string} text @param {Record<string, string | false>} links false for a disabled link */
export function pageLinks(text, links) {
  const buttons = Object.entries(links).map(([label, href]) => h("a", { class: "button", href }, label));
  return h("nav", { class: "pager", "aria-label": "Pages" }, h("span", {}, text), buttons);
}

/** A form whose fields edit the URL parameters of the same names. @param {Content[]} fields */
export function toolbar(...fields) {
  return h("form", { class: "toolbar", autocomplete: "off" }, fields);
}

/** @param {string} label */
export function search(label) {
  const value = current().params.q;
  return h("input", { type: "search", name: "q", value, maxlength: 255, placeholder: label, "aria-label": label });
}

/** @param {string} label @param {string} name @param {Parameters<typeof h>[1]} attributes */
export function field(label, name, attributes) {
  return h("label", {}, label, h("input", { name, value: current().params[name], ...attributes }));
}

/** @param {string} label @param {string} name @param {Record<string, string>} choices */
export function select(label, name, choices) {
  const options = Object.entries(choices).map(([value, text]) =>
    h("option", { value, selected: current().params[name] === value }, text),
  );
  return h("label", {}, label, h("select", { name }, options));
}
