// SPDX-License-Identifier: Apache-2.0
// Shows the view that the URL names. All state is in the URL, so links, Back and reloads work.
import { adoptToken } from "./lib/api.js";
import { byId, h, patch } from "./lib/dom.js";
import { icon } from "./lib/icons.js";
import { current, href, hrefWith } from "./lib/location.js";
import { watchCluster } from "./lib/status.js";
import { backups } from "./views/backups.js";
import { group } from "./views/group.js";
import { groups } from "./views/groups.js";
import { map } from "./views/map.js";
import { mirrors } from "./views/mirrors.js";
import { overview } from "./views/overview.js";
import { protection } from "./views/protection.js";
import { quorum } from "./views/quorum.js";
import { topic } from "./views/topic.js";
import { topics } from "./views/topics.js";
import { transactions } from "./views/transactions.js";
/** @import { View } from "./lib/panel.js" */

/** @type {{path: string, title: string, view: View, parent?: string}[]} */
const PAGES = [
  { path: "overview", title: "Overview", view: overview },
  { path: "map", title: "Replica map", view: map },
  { path: "topics", title: "Topics", view: topics },
  { path: "topic", title: "Topics", view: topic, parent: "topics" },
  { path: "groups", title: "Consumer groups", view: groups },
  { path: "group", title: "Consumer groups", view: group, parent: "groups" },
  { path: "transactions", title: "Transactions", view: transactions },
  { path: "protection", title: "Protection", view: protection },
  { path: "quorum", title: "Quorum", view: quorum },
  { path: "mirrors", title: "Mirrors", view: mirrors },
  { path: "backups", title: "Backups", view: backups },
];
const TYPING_PAUSE_MS = 250;

let polls = new AbortController();
let typingTimer = 0;

function show() {
  if (adoptToken()) watchCluster();
  clearTimeout(typingTimer);
  polls.abort();
  polls = new AbortController();
  const { path, params } = current();
  const page = PAGES.find((candidate) => candidate.path === path) ?? PAGES[0];
  const title = page.parent ? `${params.name} · ${page.title} · Tidemark` : `${page.title} · Tidemark`;
  const root = byId("view");
  if (root.dataset.title !== title) {
    if (root.dataset.title) byId("title").focus();
    document.title = root.dataset.title = title;
    root.replaceChildren();
    patch(byId("title"), page.parent ? [h("a", { href: href(page.parent) }, page.title), params.name] : page.title);
    patch(byId("menu"), menu(page.parent ?? page.path));
  }
  const parts = page.view(params);
  while (root.children.length > parts.length) root.lastChild?.remove();
  parts.forEach((part, index) => {
    const slot = root.children[index] ?? root.appendChild(h("div", {}));
    if (part instanceof Node) {
      slot.getAttributeNames().forEach((name) => slot.removeAttribute(name));
      patch(slot, part);
    } else {
      part(slot, polls.signal);
    }
  });
}

/** @param {string} active */
function menu(active) {
  return PAGES.filter((page) => !page.parent).map(({ path, title }) =>
    h("a", { href: href(path), "aria-current": path === active && "page" }, icon(path), title),
  );
}

/** Copies a toolbar's fields to the URL. @param {Event} event */
function applyForm(event) {
  const form = event.target instanceof Element && event.target.closest("form");
  // A date without a time has no value, and would pass for no condition.
  if (!form || !form.checkValidity()) return;
  const values = new FormData(form);
  const names = [...form.querySelectorAll("[name]")].map((field) => field.getAttribute("name") ?? "");
  const changes = Object.fromEntries(names.map((name) => [name, String(values.get(name) ?? "")]));
  history.replaceState(null, "", hrefWith({ ...changes, page: "" }));
  show();
}

function applyTheme() {
  const preferred = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  document.documentElement.dataset.theme = localStorage.getItem("theme") ?? preferred;
}

addEventListener("hashchange", show);
addEventListener("input", (event) => {
  clearTimeout(typingTimer);
  typingTimer = setTimeout(applyForm, TYPING_PAUSE_MS, event);
});
addEventListener("submit", (event) => {
  event.preventDefault();
  applyForm(event);
});
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", applyTheme);
byId("theme").addEventListener("click", () => {
  localStorage.setItem("theme", document.documentElement.dataset.theme === "dark" ? "light" : "dark");
  applyTheme();
});

applyTheme();
adoptToken();
watchCluster();
show();
