// SPDX-License-Identifier: Apache-2.0
// Requests to the console's server.
import { queryString } from "./location.js";
/** @import { Params } from "./location.js" */

/** @typedef {{kind: string, message: string}} Failure */
/** @template T @typedef {{data: T, failure?: undefined} | {failure: Failure}} Result */

const RETRY_MS = 2000;
/** Each refusal is a line in the cluster's audit log. */
const REFUSED_RETRY_MS = 30_000;

/** Moves a token from the URL to this origin's storage, and returns whether there was one. */
export function adoptToken() {
  const token = /^#token=(\w+)$/.exec(location.hash)?.[1];
  if (!token) return false;
  localStorage.setItem("token", token);
  history.replaceState(null, "", "#/overview");
  return true;
}

/** Whether the request may succeed soon, and earlier data may stay on the page. @param {Failure} failure */
export function isTransient({ kind }) {
  return ["UNAVAILABLE", "BUSY", "STOPPED"].includes(kind);
}

/**
 * Repeats a request, one at a time and only while the tab is visible, until the signal aborts.
 * @template T
 * @param {{route: string, params?: Params, everyMs?: number}} request without `everyMs`, until the first success
 * @param {AbortSignal} signal
 * @param {(result: Result<T>) => void} onResult
 */
export async function poll({ route, params = {}, everyMs }, signal, onResult) {
  while (!signal.aborted) {
    /** @type {Result<T>} */
    const result = await get(route, params, signal);
    if (signal.aborted) return;
    onResult(result);
    const pauseMs = result.failure ? (isTransient(result.failure) ? RETRY_MS : REFUSED_RETRY_MS) : everyMs;
    if (pauseMs === undefined) return;
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
    // A hidden tab gets no animation frames.
    await new Promise(requestAnimationFrame);
  }
}

/** One request. @template T @param {string} route @param {Params} params @param {AbortSignal} signal @returns {Promise<Result<T>>} */
export async function get(route, params, signal) {
  try {
    const headers = { Authorization: `Bearer ${localStorage.getItem("token")}` };
    const response = await fetch(`api/${route}${queryString(params)}`, { headers, signal, cache: "no-store" });
    const body = await response.json();
    return response.ok ? { data: body } : { failure: body };
  } catch {
    return { failure: { kind: "STOPPED", message: "run 'tidemark console' and open the link that it prints" } };
  }
}
