// SPDX-License-Identifier: Apache-2.0
import { badge, card, stats, table, tag } from "../lib/components.js";
import { h } from "../lib/dom.js";
import { UNKNOWN, count } from "../lib/format.js";
import { panel } from "../lib/panel.js";
/** @import { Long } from "../lib/format.js" */
/** @import { View } from "../lib/panel.js" */

/** @typedef {{id: number, address: string, raftAddress: string, replicating?: boolean, matchIndex?: Long, lag?: Long}} Voter */

/** @type {View} */
export const quorum = () => [panel({ route: "quorum", everyMs: 3000 }, render)];

/** @param {{controller: number, term: Long, appliedIndex: Long, featureLevel: number, voters: Voter[]}} quorum */
function render({ controller, term, appliedIndex, featureLevel, voters }) {
  const checked = voters.some((voter) => voter.replicating !== undefined);
  const live = voters.filter((voter) => voter.replicating).length;
  const spare = Math.max(0, live - (Math.floor(voters.length / 2) + 1));
  const rows = table(voters, "The responding node does not know the voters.", [
    ["Voter", ({ id }) => [h("strong", {}, `Node ${id}`), id === controller && tag("controller")]],
    ["State", voterBadge],
    ["Address", ({ address }) => address, "mono"],
    ["Raft address", ({ raftAddress }) => raftAddress, "mono"],
    ["Stored index", ({ matchIndex }) => count(matchIndex), "number"],
    ["Lag in entries", ({ lag }) => count(lag), "number"],
  ]);
  return [
    stats([
      ["Controller", controller < 0 ? "None" : `Node ${controller}`, controller < 0 && "bad"],
      [
        "Voters replicating",
        checked ? `${live} of ${voters.length}` : UNKNOWN,
        checked && live < voters.length && "warn",
      ],
      ["Failures tolerated", checked ? spare : UNKNOWN, checked && spare === 0 && "warn"],
      ["Term", count(term)],
      ["Applied index", count(appliedIndex)],
      ["Feature level", featureLevel],
    ]),
    card("Voters", rows),
  ];
}

/** @param {Voter} voter */
function voterBadge({ replicating }) {
  if (replicating === undefined) return badge("neutral", "Unknown");
  return replicating ? badge("good", "Replicating") : badge("bad", "Not replicating");
}
