// SPDX-License-Identifier: Apache-2.0
// Builds and updates elements. A string always becomes a text node, never markup.
import { visible } from "./format.js";

/** @typedef {Node | string | number | false | undefined | {[Symbol.iterator](): Iterator<Content>}} Content */

/**
 * @param {string} tag
 * @param {Record<string, string | number | boolean | undefined>} attributes false and undefined are left out
 * @param {Content[]} children
 */
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) element.setAttribute(name, String(value));
  }
  element.append(...nodes(children));
  return element;
}

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error(`the page has no #${id}`);
  return element;
}

/**
 * Replaces an element's content, reusing nodes so that a refresh keeps focus, selection and open details.
 * @param {Element} parent
 * @param {Content} content
 */
export function patch(parent, content) {
  const wanted = nodes(content);
  const present = [...parent.childNodes];
  present.slice(wanted.length).forEach((node) => node.remove());
  wanted.forEach((node, index) => {
    const old = present.at(index);
    if (!old) parent.append(node);
    else if (old instanceof Element && node instanceof Element && isSame(old, node)) update(old, node);
    else if (!old.isEqualNode(node)) old.replaceWith(node);
  });
}

/** @param {Element} old @param {Element} next */
function isSame(old, next) {
  return old.tagName === next.tagName && old.getAttribute("data-key") === next.getAttribute("data-key");
}

/** @param {Element} old @param {Element} next */
function update(old, next) {
  if (old.isEqualNode(next)) return;
  // An edited field ignores its attributes, so it is replaced unless it is being edited now.
  if (old.matches("input, select") && old !== document.activeElement) {
    old.replaceWith(next);
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (name !== "open" && !next.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  patch(old, next.childNodes);
}

/** @param {Content} content @returns {Node[]} */
function nodes(content) {
  if (content === false || content === undefined || content === "") return [];
  if (content instanceof Node) return [content];
  if (typeof content === "object") return [...content].flatMap(nodes);
  const text = new Text();
  text.textContent = visible(String(content));
  return [text];
}
