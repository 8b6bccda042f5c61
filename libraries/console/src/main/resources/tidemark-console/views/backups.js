// SPDX-License-Identifier: Apache-2.0
import { topicLink } from "../lib/cluster.js";
import { badge, card, note, notice, prose, search, table, toolbar } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { UNKNOWN, duration, time } from "../lib/format.js";
import { panel } from "../lib/panel.js";
/** @import { Page } from "../lib/components.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/**
 * @typedef {object} Topic
 * @property {string} name
 * @property {{untilMs: Long, ageMs?: Long, recent: boolean}} [backup]
 * @property {{passed: boolean, ageMs?: Long, durationMs: Long}} [drill]
 * @property {{cluster: string, link: string, ageMs?: Long, recoveryPointMs: Long}} [copy]
 */

/** @type {View} */
export const backups = (params) => [
  toolbar(search("Filter topics")),
  panel({ route: "backups", params, everyMs: 5000 }, render),
];

/** @param {{supported: boolean, topics: Page<Topic>}} data */
function render({ supported, topics }) {
  if (!supported) {
    return notice("neutral", "The broker has no metadata yet", prose("Check 'tidemark quorum describe'."));
  }
  const rows = table(topics, "There are no topics that you may see.", [
    ["Topic", ({ name }) => topicLink(name, "protection")],
    ["Last backup", backupCell],
    ["Restorable until", ({ backup }) => (backup ? time(backup.untilMs) : UNKNOWN)],
    ["Restore drill", drillCell],
    ["Mirror in another cluster", copyCell],
  ]);
  const origin = prose("'tidemark backup run' and 'tidemark drill restore' record these results in the cluster.");
  return card("", rows, h("p", { class: "pager" }, note(origin)));
}

/** A clock that was ahead can leave a time that has no age. @param {{ageMs?: Long}} recorded */
function ago({ ageMs }) {
  return ageMs === undefined ? "at a future time" : `${duration(ageMs)} ago`;
}

/** @param {Topic} topic */
function backupCell({ backup }) {
  return backup ? badge(backup.recent ? "good" : "warn", ago(backup)) : badge("warn", "None");
}

/** @param {Topic} topic */
function drillCell({ drill }) {
  if (!drill) return badge("neutral", "Not run");
  const age = ago(drill);
  if (!drill.passed) return badge("bad", `Failed ${age}`);
  return badge(drill.ageMs === undefined ? "warn" : "good", `Passed ${age} in ${duration(drill.durationMs)}`);
}

/** @param {Topic} topic */
function copyCell({ copy }) {
  if (!copy) return badge("neutral", "None");
  const progress = `${duration(copy.recoveryPointMs)} behind, ${ago(copy)}`;
  return [progress, note(`Link ${copy.link} in ${copy.cluster}`)];
}
