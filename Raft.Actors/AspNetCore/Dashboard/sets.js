// A card for each set of shards: its problems, its hosts and its shards, and for administrators the orders.

import { offerBootstrap } from "./bootstrap.js";
import { count, el, replace, set, setText, size } from "./dom.js";
import { read, updateRows } from "./list.js";
import { problemItem } from "./problems.js";
import { SetOrders } from "./set-orders.js";
import { ShardMap } from "./shard-map.js";

const REFRESH_MS = 2000;
const HEADINGS = ["Host", "Address", "Voter in", "Learner in", "Leads", "No answer in", "Entries behind", "Size"];
const PLACED_HEADINGS = ["Host", "Address", "Zone", "State", "Replicas", "Leads", "Entries behind", "Size", "Room in memory", "Room on disk"];

/** Adds the cards, and returns whether there are any. A process of an earlier version lists no sets. */
export async function showSets(place) {
  for (const one of (await read("v1/sets")).items ?? [])
    place.append(new SetCard(one).card);
  return place.hasChildNodes();
}

const plainRow = (host) =>
  [host.node, host.address, ...[host.voter, host.learner, host.leader, host.silent, host.lag].map(count), sizeOf(host)];

const placedRow = (host, known = {}) => [
  host.node, host.address, known.zone ?? "", el("span", { class: `state ${known.state}` }, known.state ?? ""),
  ...[host.voter + host.learner, host.leader, host.lag].map(count), sizeOf(host),
  ...[known.memoryRoom, known.diskRoom].map((room) => room === undefined ? "" : size(Math.max(0, room))),
];

const sizeOf = (host) => host.bytes ? size(host.bytes) : "";

class SetCard {
  constructor({ name, shards }) {
    this.path = `sets/${encodeURIComponent(name)}/v1`;
    this.summary = el("p", { role: "status" }, "Loading…");
    this.placement = el("p", { class: "placement", role: "status" });
    this.problems = el("ul", { class: "problems" });
    this.cure = el("div", { class: "cure" });
    [this.headings, this.hosts] = [el("tr"), el("tbody")];
    this.orders = new SetOrders(name, shards, this.path);
    this.map = new ShardMap(name);
    this.card = el("section", { class: "card set", "aria-label": `The set ${name}` },
      el("h2", {}, `${name}, a set of ${count(shards)} shards`), this.summary, this.placement, this.problems, this.cure,
      el("div", { class: "hosts" }, el("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": `The hosts of ${name}` },
        el("table", {}, el("thead", {}, this.headings), this.hosts))),
      this.orders.element, this.map.element);
    this.#poll();
  }

  async #poll() {
    for (;;) {
      const begun = Date.now();
      if (!document.hidden)
        this.#show(await read(`${this.path}/status`));
      // A large set is read less often.
      await new Promise((done) => setTimeout(done, Math.max(REFRESH_MS, 5 * (Date.now() - begun))));
    }
  }

  #show({ summary, detail, hosts = [], problems = [], items = [], placement, isAdmin }) {
    const known = new Map(placement?.hosts.map((host) => [host.node, host]));
    const zoneOf = (host) => known.get(host.node)?.zone ?? "";
    const byZone = hosts.toSorted((one, other) => zoneOf(one).localeCompare(zoneOf(other)));
    const headings = placement ? PLACED_HEADINGS : HEADINGS;
    setText(this.summary, summary ?? detail);
    setText(this.placement, placement ? `Placement: ${placement.summary}` : "");
    set(this.placement, "data-state", placement?.state);
    replace(this.problems, problems, (problem) => problemItem({ ...problem, message: `${problem.shards}: ${problem.message}` }));
    replace(this.headings, headings, (text) => el("th", { scope: "col" }, text));
    updateRows(this.hosts, byZone.map((host) => placement ? placedRow(host, known.get(host.node)) : plainRow(host)), headings);
    this.map.show(items, byZone.map((host) => ({ node: host.node, zone: zoneOf(host) })), placement);
    offerBootstrap(this.cure, problems);
    if (isAdmin)
      this.orders.offer(placement);
  }
}
