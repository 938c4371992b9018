// The overview of an application: a card for each set, and a row for each other group that has a node in its process.

import { askWithToken, showTokenButton } from "./access.js";
import { offerBootstrap } from "./bootstrap.js";
import { byId, count, el } from "./dom.js";
import { PagedList } from "./list.js";
import { problemLine } from "./problems.js";
import { showSets } from "./sets.js";

const KINDS = { machine: "RaftMachine", journal: "journal" };

await askWithToken("v1/groups?count=1").catch(() => null);
showTokenButton();
const hasSets = await showSets(byId("sets"));
const list = new PagedList(byId("groups"));
list.open({
  url: hasSets ? "v1/groups?shards=false" : "v1/groups",
  empty: "This process has no node. A process finds the groups of AddRaftGroup, and those of the ActorSystem among its services.",
  shown: (part) => {
    byId("groups").hidden = hasSets && part.total === 0;
    offerBootstrap(byId("groups"), (part.items ?? []).flatMap((group) => group.problems ?? []));
  },
  headings: ["Group", "Kind", "This node", "Leader", "Members", "Problems"],
  cellsOf: (group) => [
    el("a", { href: `groups/${encodeURIComponent(group.name)}/` }, group.name), KINDS[group.kind] ?? "state machine",
    `${group.node}, ${group.role ?? "starting"}`, group.leader ? `${group.leader}, term ${count(group.term)}` : "none",
    count(group.members),
    group.problems.length === 0 ? el("span", { class: "healthy" }, "none") : el("ul", {}, ...group.problems.map(problemLine)),
  ],
});
