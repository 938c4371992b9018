// The shards of a set by hosts and zones: who leads, who has a replica, what moves, and each shard's size and load.

import { count, el, moment, replace, setText, size } from "./dom.js";
import { updateRows } from "./list.js";

const ROWS = 32;
const MARKS = {
  leader: "leads", voter: "votes", learner: "has a copy", arriving: "arrives", leaving: "leaves", silent: "does not answer",
};

const mark = (...kinds) => {
  const text = kinds.map((kind) => MARKS[kind]).join(", ");
  return el("span", { class: `mark ${kinds.join(" ")}`, role: "img", "aria-label": text, title: text });
};

function markOf(shard, node, move) {
  const member = shard.members.find((one) => one.node === node);
  if (move?.to.includes(node))
    return mark("arriving");
  if (!member)
    return "";
  const role = member.appliedIndex === undefined ? "silent"
    : shard.leader === node ? "leader" : member.role === "learner" ? "learner" : "voter";
  return move?.from.includes(node) ? mark(role, "leaving") : mark(role);
}

const moveText = ({ shard, from, to, ended }) =>
  [shard, ended ? "moved" : "moves", from.length > 0 && `from ${from.join(", ")}`, to.length > 0 && `to ${to.join(", ")}`].filter(Boolean).join(" ");

const sizeOf = (bytes) => bytes === undefined ? "" : size(bytes);

export class ShardMap {
  constructor(set) {
    [this.first, this.before, this.rates] = [0, new Map(), new Map()];
    [this.zones, this.headings, this.rows] = [el("tr", { class: "zones" }), el("tr"), el("tbody")];
    this.moves = el("ul", { class: "moves", "aria-label": "The moves in progress" });
    this.finished = el("ul");
    this.recent = el("details", { class: "recent" }, el("summary", {}, "Recent moves"), this.finished);
    this.range = el("span");
    const turn = (text, by) => el("button", { type: "button", onclick: () => this.#draw(this.first += by) }, text);
    this.pages = el("div", { class: "buttons small" }, this.range, this.back = turn("Previous", -ROWS), this.next = turn("Next", ROWS));
    const key = Object.entries(MARKS).map(([kind, text]) =>
      el("span", {}, el("span", { class: `mark ${kind === "leaving" ? "voter " : ""}${kind}` }), text));
    this.element = el("div", { class: "shard-map", hidden: "" }, this.moves,
      el("div", { class: "scroll", tabindex: "0", role: "region", "aria-label": `The shards of ${set}` },
        el("table", {}, el("thead", {}, this.zones, this.headings), this.rows)),
      el("div", { class: "head" }, el("p", { class: "key" }, ...key), this.pages), this.recent);
  }

  /** Shows the status of all shards. The hosts are sorted by their zones. */
  show(shards, hosts, placement) {
    const now = performance.now();
    for (const { name, term, commitIndex } of shards) {
      // After an election or a restore, two indexes say nothing about the load.
      const before = this.before.get(name);
      this.rates.set(name, before?.term === term ? Math.max(0, commitIndex - before.commitIndex) * 1000 / (now - before.now) : null);
      this.before.set(name, { term, commitIndex, now });
    }
    const finished = placement?.recentMoves ?? [];
    this.recent.hidden = finished.length === 0;
    replace(this.finished, finished, (move) =>
      el("li", {}, el("time", { datetime: move.ended }, moment(move.ended)), " ", moveText(move)));
    this.shown = { shards, hosts, moves: placement?.moves ?? [], isPlaced: Boolean(placement) };
    this.#draw();
  }

  #draw() {
    const { shards, hosts, moves, isPlaced } = this.shown;
    const some = shards.slice(this.first, this.first + ROWS);
    // A replica needs more than its size, so these are the figures to compare with a host's room.
    const needs = isPlaced ? ["Needs in memory", "Needs on disk"] : [];
    const headings = ["Shard", "Size", "Writes/s", ...hosts.map((host) => host.node), ...needs];
    const zones = hosts.some((host) => host.zone) ? [...Map.groupBy(hosts, (host) => host.zone)] : [];
    this.element.hidden = shards.length === 0;
    replace(this.moves, moves, (move) => el("li", {}, moveText(move)));
    replace(this.zones, zones.length === 0 ? [] : [["", 3], ...zones.map(([zone, its]) => [zone, its.length])],
      ([zone, columns]) => el(zone ? "th" : "td", { scope: zone ? "colgroup" : null, colspan: columns }, zone));
    replace(this.headings, headings, (text) => el("th", { scope: "col" }, text));
    updateRows(this.rows, some.map((shard) => this.#cellsOf(shard, hosts, moves.find((move) => move.shard === shard.name))), headings);
    this.pages.hidden = shards.length <= ROWS;
    setText(this.range, `${count(this.first + 1)} to ${count(this.first + some.length)}`);
    [this.back.disabled, this.next.disabled] = [this.first === 0, this.first + ROWS >= shards.length];
  }

  #cellsOf(shard, hosts, move) {
    const rate = this.rates.get(shard.name);
    return [
      el("a", { href: `groups/${encodeURIComponent(shard.name)}/`, class: shard.leader ? null : "unhealthy" }, shard.name),
      sizeOf(shard.bytes), rate === null ? "" : count(Math.round(rate)),
      ...hosts.map((host) => markOf(shard, host.node, move)),
      ...this.shown.isPlaced ? [shard.memoryNeeded, shard.diskNeeded].map(sizeOf) : [],
    ];
  }
}
