// SPDX-License-Identifier: Apache-2.0
// Findings of the health check and the doctor, one entry for each kind.
import { badge, prose } from "./components.js";
import { h } from "./dom.js";
import { capitalize, count } from "./format.js";
import { href } from "./location.js";

/**
 * @typedef {{subject: string, topic?: string, message: string, remedy: string}} Finding
 * @typedef {{code: string, severity: "WARNING" | "ERROR", count: number, examples: Finding[]}} FindingGroup
 */

/** @param {FindingGroup} group */
export function findingGroup({ code, severity, count: total, examples }) {
  const [first, ...others] = examples.map(finding);
  const unlisted = total - examples.length;
  const rest = unlisted > 0 && h("p", { class: "muted" }, prose(`'tidemark doctor' lists ${count(unlisted)} more.`));
  const more = total > 1 && h("details", {}, h("summary", {}, `${count(total - 1)} more like this`), others, rest);
  const level = severity === "ERROR" ? badge("bad", "Error") : badge("warn", "Warning");
  return h("div", { class: "finding", "data-key": code }, level, h("div", {}, first, more));
}

/** @param {Finding} finding */
function finding({ subject, topic, message, remedy }) {
  const label = capitalize(subject);
  const link = topic ? h("a", { href: href("topic", { name: topic, tab: "partitions" }) }, label) : label;
  return h("div", {}, h("p", {}, h("strong", {}, link), " ", message), h("p", { class: "muted" }, prose(remedy)));
}
