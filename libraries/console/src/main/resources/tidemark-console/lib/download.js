// SPDX-License-Identifier: Apache-2.0
// Saves a record as a file. The bytes arrive as JSON and leave as an opaque file, so the browser never renders them.
import { get } from "./api.js";
import { h, patch } from "./dom.js";
import { failureNotice } from "./panel.js";
/** @import { Result } from "./api.js" */
/** @import { Params } from "./location.js" */
/** @import { Panel } from "./panel.js" */

/** @typedef {{topic: string, partition: number, offset: string, valueBase64?: string}} Download */

const KEPT_MS = 60_000;

/** The buttons that save the record that these parameters name. @param {Params} params @returns {Panel} */
export function downloads(params) {
  return (slot, signal) => {
    const show = (/** @type {Node | undefined} */ failure) => {
      const buttons = ["value", "record"].map((value) =>
        h("button", { type: "button", value }, `Download the ${value}`),
      );
      patch(slot, h("div", { class: "content" }, h("div", { class: "toolbar" }, buttons), failure));
    };
    slot.removeAttribute("aria-busy");
    slot.setAttribute("data-route", "download");
    show(undefined);
    const onClick = async (/** @type {Event} */ { target }) => {
      if (!(target instanceof HTMLButtonElement)) return;
      /** @type {Result<Download>} */
      const result = await get("download", params, signal);
      if (signal.aborted) return;
      if (result.failure) return show(failureNotice(result.failure));
      const { topic, partition, offset, valueBase64 } = result.data;
      const name = `${topic}-${partition}-${offset}`;
      show(undefined);
      if (target.value === "record") save(`${name}.json`, JSON.stringify(result.data));
      else if (valueBase64 === undefined)
        show(failureNotice({ kind: "NOT_FOUND", message: "the record's value is null" }));
      else
        save(
          `${name}.bin`,
          Uint8Array.from(atob(valueBase64), (byte) => byte.charCodeAt(0)),
        );
    };
    slot.addEventListener("click", onClick, { signal });
  };
}

/** @param {string} name @param {BlobPart} content */
function save(name, content) {
  const url = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  h("a", { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), KEPT_MS);
}
