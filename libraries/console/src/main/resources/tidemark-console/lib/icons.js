// SPDX-License-Identifier: Apache-2.0
// Line icons on a 20 by 20 grid. Each status has its own shape, so that none depends on colour.

const CIRCLE = "M10 2.5a7.5 7.5 0 1 0 0 15 7.5 7.5 0 0 0 0-15z";

/** @type {Record<string, string>} */
const PATHS = {
  good: `${CIRCLE}M6.8 10.2l2.2 2.2 4.2-4.6`,
  warn: "M10 3l8 14H2zM10 8.5v3.5M10 14.5v.1",
  bad: "M7 2.5h6L17.5 7v6L13 17.5H7L2.5 13V7zM7.5 7.5l5 5M12.5 7.5l-5 5",
  neutral: `${CIRCLE}M7 10h6`,
  overview: "M2 10h4l2.5-6 3 12 2.5-6h4",
  map: "M3 3h5v5H3zM12 3h5v5h-5zM3 12h5v5H3zM12 12h5v5h-5z",
  topics: "M10 3l8 4-8 4-8-4zM2 12l8 4 8-4",
  groups: "M8 3a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM2 17c0-7 12-7 12 0M14 4c2 1 2 4 0 5M16 12q2 2 2 5",
  transactions: "M6 3H3v14h3M14 3h3v14h-3M7 10l2 2 4-4",
  protection: "M10 2l7 3v5q0 5-7 8-7-3-7-8V5zM7 10l2 2 4-4",
  quorum: "M8 2h4v4H8zM2 13h4v4H2zM14 13h4v4h-4zM9 6l-4 7M11 6l4 7M6 15h8",
  mirrors: "M3 6h14l-3-3M17 14H3l3 3M17 6l-3 3M3 14l3-3",
  backups: "M2 3h16v4H2zM4 7v10h12V7M8 11h4",
};

/** @param {string} name */
export function icon(name) {
  const svg = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  svg.setAttribute("viewBox", "0 0 20 20");
  svg.setAttribute("aria-hidden", "true");
  svg.appendChild(document.createElementNS(svg.namespaceURI, "path")).setAttribute("d", PATHS[name]);
  return svg;
}
