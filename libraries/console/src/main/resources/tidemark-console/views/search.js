// SPDX-License-Identifier: Apache-2.0
// The search, a tab of the topic view. The server does one bounded step for each request, and keeps nothing between them.
import { isTransient, poll } from "../lib/api.js";
import { card, empty, field, notice, select, toolbar } from "../lib/components.js";
import { h, patch } from "../lib/dom.js";
import { count, plural } from "../lib/format.js";
import { failureNotice } from "../lib/panel.js";
import { ISOLATION, millis, omissions, recordList } from "./records.js";
/** @import { Failure, Result } from "../lib/api.js" */
/** @import { Long } from "../lib/format.js" */
/** @import { Params } from "../lib/location.js" */
/** @import { Panel, View } from "../lib/panel.js" */
/** @import { LogRecord } from "./records.js" */

/**
 * @typedef {{partition: number, offset: Long, end: Long}} Cursor
 * @typedef {{items: LogRecord[], next?: Cursor, progress: number, scanned: number, undecoded: number,
 *   problem?: string, gaps: string[], held: Long}} Step
 */

/** A search pauses after so many new matches, or so long. */
const RUN_MATCHES = 50;
const RUN_MS = 60_000;
const SHOWN_MAX = 500;
const PROGRESS_MAX = 1000;

/** @type {View} */
export const searchRecords = (params) => {
  const { name, key, text, partition, firstOffset, lastOffset, isolation } = params;
  const [fromTime, second] = [millis(params.since), millis(params.until)];
  // The field has no milliseconds, and includes its whole second.
  const untilTime = second && String(Number(second) + 999);
  const conditions = { key, text, firstOffset, lastOffset, fromTime, untilTime };
  const offset = { inputmode: "numeric", size: 10 };
  const time = { type: "datetime-local", step: 1 };
  const hint = "Enter a key, some text, or a range of offsets or times.";
  return [
    toolbar(
      field("Key", "key", { maxlength: 255, placeholder: "The whole key", size: 18 }),
      field("Text", "text", { maxlength: 255, placeholder: "In the key, value or headers", size: 28 }),
      select("Records", "isolation", ISOLATION),
      h("button", {}, "Search"),
      h("span", { class: "break" }),
      field("Partition", "partition", { inputmode: "numeric", placeholder: "All", size: 6 }),
      field("Offsets", "firstOffset", { ...offset, placeholder: "First", "aria-label": "First offset" }),
      field("to", "lastOffset", { ...offset, placeholder: "Last", "aria-label": "Last offset" }),
      h("span", { class: "break" }),
      field("Time (UTC)", "since", { ...time, "aria-label": "First time" }),
      field("to", "until", { ...time, "aria-label": "Last time" }),
    ),
    Object.values(conditions).some(Boolean)
      ? results({ name, partition, isolation, ...conditions })
      : card("", empty(hint)),
  ];
};

/** @param {Params} params @returns {Panel} */
function results(params) {
  return (slot, signal) => {
    slot.removeAttribute("aria-busy");
    slot.setAttribute("data-route", "search");
    const search = new Search(params, signal, () => patch(slot, h("div", { class: "content" }, search.render())));
    slot.addEventListener("click", ({ target }) => target instanceof HTMLButtonElement && search.toggle(), { signal });
    search.toggle();
  };
}

class Search {
  /** @type {LogRecord[]} */
  items = [];
  /** @type {Step | undefined} */
  last;
  /** @type {Failure | undefined} */
  failure;
  /** Present while the search runs. @type {AbortController | undefined} */
  run;
  /** @type {Set<string>} */
  gaps = new Set();
  matches = 0;
  scanned = 0;
  undecoded = 0;
  problem = "";
  /** From the last step that met an open transaction, whose records stay unsearched even if it has ended since. */
  held = "0";

  /** @param {Params} params @param {AbortSignal} signal @param {() => void} onChange */
  constructor(params, signal, onChange) {
    this.params = params;
    this.signal = signal;
    this.onChange = onChange;
  }

  get isComplete() {
    return Boolean(this.last && !this.last.next);
  }

  /** Stops the search, or continues it. */
  toggle() {
    this.run?.abort();
    this.run = this.run ? undefined : new AbortController();
    this.onChange();
    if (this.run) this.proceed(this.run);
  }

  /** @param {AbortController} run */
  async proceed(run) {
    const signal = AbortSignal.any([this.signal, run.signal]);
    const [matchesMax, deadline] = [this.matches + RUN_MATCHES, performance.now() + RUN_MS];
    while (!signal.aborted) {
      const { partition, offset, end } = this.last?.next ?? {};
      const params = { ...this.params, nextPartition: partition?.toString(), nextOffset: offset, nextEnd: end };
      await poll({ route: "search", params }, signal, (/** @type {Result<Step>} */ result) => {
        this.failure = result.failure;
        if (!result.failure) this.add(result.data);
        const isRefused = result.failure && !isTransient(result.failure);
        if (isRefused || this.isComplete || this.matches >= matchesMax || performance.now() >= deadline) this.toggle();
        else this.onChange();
      });
    }
  }

  /** @param {Step} step */
  add(step) {
    this.last = step;
    this.items = [...this.items, ...step.items].slice(-SHOWN_MAX);
    this.matches += step.items.length;
    this.scanned += step.scanned;
    this.undecoded += step.undecoded;
    this.problem = step.problem ?? this.problem;
    this.held = step.held === "0" ? this.held : step.held;
    step.gaps.forEach((gap) => this.gaps.add(gap));
  }

  render() {
    const { items, matches, last, failure, run } = this;
    const progress = last?.progress ?? 0;
    const state = this.isComplete ? "Complete" : `${run ? "Searching" : "Paused"} at ${Math.floor(progress / 10)}%`;
    const found = `${count(matches)} ${matches === 1 ? "match" : "matches"} in ${plural(this.scanned, "record")}`;
    const status = h(
      "div",
      { class: "pager search-status" },
      h("progress", { value: progress, max: PROGRESS_MAX, "aria-label": "Progress of the search" }),
      h("span", {}, `${state} · ${found}`, matches > items.length && ` · The last ${items.length} are shown`),
      !this.isComplete && h("button", { type: "button" }, run ? "Stop" : "Continue"),
    );
    const raw = `${plural(this.undecoded, "record")} could not be decoded. The last reason: ${this.problem}.`;
    // The card comes first, so that a new notice does not replace the button under the pointer.
    return [
      card("", status, items.length ? recordList(items) : this.isComplete && empty("No record matches.")),
      failure && failureNotice(failure),
      omissions([...this.gaps], this.held),
      this.undecoded > 0 && notice("warn", "Some records were searched only as bytes", raw),
    ];
  }
}
