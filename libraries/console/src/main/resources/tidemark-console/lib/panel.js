// SPDX-License-Identifier: Apache-2.0
// A panel is a part of a view that loads, refreshes and fails on its own.
import { isTransient, poll } from "./api.js";
import { notice, prose } from "./components.js";
import { h, patch } from "./dom.js";
import { time } from "./format.js";
/** @import { Failure, Result } from "./api.js" */
/** @import { Content } from "./dom.js" */
/** @import { Params } from "./location.js" */

/** @typedef {(slot: Element, signal: AbortSignal) => void} Panel */
/** @typedef {(params: Params) => (Node | Panel)[]} View */

/** @type {Record<string, string>} */
const HEADINGS = {
  DENIED: "You are not authorized to see this",
  LOGIN_FAILED: "Authentication with the cluster failed",
  NO_TOKEN: "This page needs the console's link",
  NOT_FOUND: "Not found",
  INVALID: "Invalid request",
  BUSY: "The console is busy; retrying",
  UNAVAILABLE: "The cluster did not provide this; retrying",
  STOPPED: "The console is not running",
};

/** @param {Failure} failure */
export function failureNotice({ kind, message }) {
  return notice(kind === "DENIED" ? "neutral" : "bad", HEADINGS[kind] ?? "The request failed", prose(message));
}

/**
 * @template T
 * @param {Parameters<typeof poll>[0] & {rendersRepeats?: boolean}} request
 * @param {(data: T) => Content} render
 * @returns {Panel}
 */
export function panel(request, render) {
  return (slot, signal) => {
    if (slot.getAttribute("data-route") !== request.route) patch(slot, h("p", { class: "card empty" }, "Loading…"));
    slot.setAttribute("data-route", request.route);
    slot.setAttribute("aria-busy", "true");
    /** @type {{data: T, atMs: number} | undefined} */
    let last;
    let shown = "";
    poll(request, signal, (/** @type {Result<T>} */ result) => {
      if (!result.failure) last = { data: result.data, atMs: Date.now() };
      else if (!isTransient(result.failure)) last = undefined;
      const json = JSON.stringify(result);
      if (json === shown && !request.rendersRepeats) return;
      shown = json;
      slot.removeAttribute("aria-busy");
      const { failure } = result;
      const age = failure && last && h("p", { class: "muted" }, `Last updated ${time(last.atMs)}`);
      patch(slot, [
        h("div", { class: "failure" }, failure && failureNotice(failure), age),
        h("div", { class: failure ? "content stale" : "content" }, last && render(last.data)),
      ]);
    });
  };
}
