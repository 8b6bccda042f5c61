// SPDX-License-Identifier: Apache-2.0
// The cluster's status in the header, and the banner that says when a page cannot be trusted.
import { poll } from "./api.js";
import { PARTITION_STATES } from "./cluster.js";
import { badge, notice, prose } from "./components.js";
import { byId, patch } from "./dom.js";
import { plural } from "./format.js";
import { failureNotice } from "./panel.js";
/** @import { Failure, Result } from "./api.js" */
/** @import { Cluster } from "./cluster.js" */

const SILENCE_MS = 3000;
let watch = new AbortController();
let silenceTimer = 0;

/** Starts or restarts polling. */
export function watchCluster() {
  watch.abort();
  watch = new AbortController();
  showWaiting();
  poll({ route: "cluster", everyMs: 1000 }, watch.signal, (/** @type {Result<Cluster>} */ result) => {
    clearTimeout(silenceTimer);
    document.body.classList.toggle("disconnected", Boolean(result.failure));
    if (result.failure) showFailure(result.failure);
    else showCluster(result.data);
  });
}

function showWaiting() {
  patch(byId("status"), badge("neutral", "Waiting for the cluster…"));
}

/** @param {Failure} failure */
function showFailure(failure) {
  const unreachable = notice("bad", "The cluster is unreachable; retrying", prose(failure.message));
  patch(byId("status"), badge("bad", "Disconnected"));
  patch(byId("banner"), failure.kind === "UNAVAILABLE" ? unreachable : failureNotice(failure));
}

/** @param {Cluster} cluster */
function showCluster(cluster) {
  const stale = "No leader can be elected. Brokers and partitions are shown as last known, and may be down.";
  document.body.classList.toggle("no-controller", cluster.controller < 0);
  const { OFFLINE, UNDER_MIN_ISR, UNDER_REPLICATED } = cluster.states;
  document.body.classList.toggle("impaired", OFFLINE + UNDER_MIN_ISR + UNDER_REPLICATED > 0);
  patch(byId("cluster-id"), cluster.id);
  patch(byId("status"), summary(cluster));
  patch(byId("banner"), cluster.controller < 0 && notice("bad", "The cluster has no active controller", stale));
  silenceTimer = setTimeout(showWaiting, SILENCE_MS);
}

/** @param {Cluster} cluster */
function summary({ controller, states, brokers }) {
  if (controller < 0) return badge("bad", "No controller");
  for (const state of /** @type {const} */ (["OFFLINE", "UNDER_MIN_ISR", "UNDER_REPLICATED"])) {
    const { tone, label } = PARTITION_STATES[state];
    if (states[state]) return badge(tone, `${plural(states[state], "partition")} ${label}`);
  }
  const impaired = brokers.find((broker) => broker.state !== "live");
  if (impaired) return badge("warn", `Broker ${impaired.id}: ${impaired.state}`);
  return badge("good", states.IN_SYNC ? `${plural(states.IN_SYNC, "partition")} in sync` : "Connected");
}
