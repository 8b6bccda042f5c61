// SPDX-License-Identifier: Apache-2.0
// The URL's fragment has the form #/path?name=value.

/** @typedef {Record<string, string | undefined>} Params */

/** @returns {{path: string, params: Params}} */
export function current() {
  const [, path = "", query = ""] = /^#\/([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return { path, params: Object.fromEntries(new URLSearchParams(query)) };
}

/** Leaves out empty values. @param {Params} params */
export function queryString(params) {
  const pairs = Object.entries(params).flatMap(([name, value]) => (value ? [[name, value]] : []));
  return pairs.length ? `?${new URLSearchParams(pairs)}` : "";
}

/** @param {string} path @param {Params} params */
export function href(path, params = {}) {
  return `#/${path}${queryString(params)}`;
}

/** A link to the current view with some parameters changed. @param {Params} changes */
export function hrefWith(changes) {
  const { path, params } = current();
  return href(path, { ...params, ...changes });
}
