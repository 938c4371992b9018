// The overview of an application: one row for each group that has a node in its process.

import { askWithToken, showTokenButton } from "./access.js";
import { offerBootstrap } from "./bootstrap.js";
import { byId, count, el } from "./dom.js";
import { PagedList } from "./list.js";
import { problemLine } from "./problems.js";
import { showSets } from "./sets.js";

const KINDS = { machine: "RaftMachine", journal: "journal" };

await askWithToken("v1/groups?count=1").catch(() => null);
showTokenButton();
showSets(byId("sets"));
const list = new PagedList(byId("groups"));
list.open({
  url: "v1/groups",
  empty: "This process has no node. A process finds the groups of AddRaftGroup, and those of the ActorSystem among its services.",
  shown: (part) => offerBootstrap(byId("groups"), (part.items ?? []).flatMap((group) => group.problems ?? [])),
  headings: ["Group", "Kind", "This node", "Leader", "Members", "Problems"],
  cellsOf: (group) => [
    el("a", { href: `groups/${encodeURIComponent(group.name)}/` }, group.name), KINDS[group.kind] ?? "state machine",
    `${group.node}, ${group.role ?? "starting"}`, group.leader ? `${group.leader}, term ${count(group.term)}` : "none",
    count(group.members),
    // Behind a load balancer, a process of an earlier version can answer.
    !group.problems ? group.problem ?? group.health
      : group.problems.length === 0 ? el("span", { class: "healthy" }, "none")
        : group.set ? el("span", { class: "unhealthy" }, `${count(group.problems.length)}, listed with its set`)
          : el("ul", {}, ...group.problems.map(problemLine)),
  ],
});
