// SPDX-License-Identifier: Apache-2.0
// The doctor's report. It is costly, so it loads on request and does not refresh.
import { topicLink } from "../lib/cluster.js";
import { badge, card, empty, note, prose, search, table, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { findingGroup } from "../lib/findings.js";
import { time, words } from "../lib/format.js";
import { panel } from "../lib/panel.js";
/** @import { Column, Page } from "../lib/components.js" */
/** @import { FindingGroup } from "../lib/findings.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {{verdict: keyof typeof TONES, reason: string}} Answer
 * @typedef {{lastRunMs?: Long, lastPassedMs?: Long}} DrillTimes
 * @typedef {{topic: string, survives: Record<string, Answer>, checklist: Record<string, Answer>,
 *   drills: Record<string, DrillTimes>}} Safety
 */

const TONES = /** @type {const} */ ({ YES: "good", PARTLY: "warn", UNKNOWN: "neutral", NO: "bad" });
const FAILURES = {
  DISK: "Disk loss",
  BROKER: "Broker loss",
  RACK: "Rack loss",
  SITE: "Site loss",
  BAD_WRITE: "Bad write",
};

/** @type {View} */
export const protection = (params) => [
  toolbar(search("Filter topics"), h("button", {}, "Check again")),
  panel({ route: "protection", params }, matrix),
];

/** One topic's report, a tab of the topic view. @type {View} */
export const checklist = (params) => [panel({ route: "checklist", params }, details)];

/** @param {{timeMs: Long, findings: FindingGroup[], topics: Page<Safety>}} report */
function matrix({ timeMs, findings, topics }) {
  /** @type {Column<Safety>[]} */
  const failures = Object.entries(FAILURES).map(([key, label]) => [label, (row) => verdict(row.survives[key])]);
  const rows = table(topics, "There are no topics that you may see.", [
    ["Topic", (row) => topicLink(row.topic, "protection")],
    ...failures,
    ["Drills passed", drillScore, "number"],
  ]);
  const checked = h("p", { class: "pager" }, note(`Checked ${time(timeMs)}. Open a topic for the reasons.`));
  return [
    card("Failures that each topic survives", rows, checked),
    findings.length > 0 && card("Recommendations", findings.map(findingGroup)),
  ];
}

/** @param {Safety} safety */
function drillScore({ drills }) {
  const all = Object.values(drills);
  return `${all.filter(hasPassed).length} of ${all.length}`;
}

/** @param {DrillTimes} times */
function hasPassed({ lastRunMs, lastPassedMs }) {
  return lastRunMs !== undefined && lastRunMs === lastPassedMs;
}

/** @param {Answer} answer */
function verdict(answer) {
  return h("span", { title: answer.reason }, badge(TONES[answer.verdict], words(answer.verdict)));
}

/** @param {Safety[]} topics */
function details(topics) {
  if (!topics.length) return card("", empty("The doctor does not assess internal topics."));
  return topics.map((safety) => [
    card("Failures", answers("Failure", "Survives", safety.survives)),
    card("Checklist", answers("Point", "Met", safety.checklist)),
    card("Drills", drillTable(safety)),
  ]);
}

/** @param {string} subject @param {string} question @param {Record<string, Answer>} byKey */
function answers(subject, question, byKey) {
  return table(Object.entries(byKey), "", [
    [subject, ([key]) => h("strong", {}, words(key))],
    [question, ([, answer]) => verdict(answer)],
    ["Reason", ([, answer]) => prose(answer.reason)],
  ]);
}

/** @param {Safety} safety */
function drillTable({ drills }) {
  return table(Object.entries(drills), "", [
    ["Drill", ([key]) => h("strong", {}, words(key))],
    ["Last run", ([, times]) => drillBadge(times)],
    ["Last passed", ([, { lastPassedMs }]) => (lastPassedMs ? time(lastPassedMs) : "Never")],
  ]);
}

/** @param {DrillTimes} times */
function drillBadge(times) {
  if (!times.lastRunMs) return badge("neutral", "Not run");
  return hasPassed(times) ? badge("good", "Passed") : badge("bad", "Failed");
}
