// One row per node: the end of its log, its commit and applied index, and in the demo the buttons for it.

import { Actions } from "./actions.js";
import { byId, count, el, lastDigits, setText, set, tint } from "./dom.js";

const MOST_CELLS = 24;
const CELL_PX = 29;
// The text for a node that does not answer.
const LINK_TEXT = { silent: "no response", down: "down" };

export class Logs {
  /**
   * @param {string[]} names the nodes
   * @param {((node: string, action: string) => void) | null} act executes a demo's order; null without a demo
   */
  constructor(names, act) {
    this.root = byId("rows");
    this.ruler = el("ol", { class: "cells ruler", "aria-hidden": "true" });
    this.root.replaceChildren(el("div", { class: "row head" }, el("span", {}, "index"), this.ruler));
    this.rows = new Map(names.map((name) => [name, this.#row(name, act)]));
    new ResizeObserver(() => { this.fits = null; }).observe(this.root);
  }

  /** Marks the row of the selected node. */
  select(name) {
    for (const [node, row] of this.rows)
      row.element.classList.toggle("selected", node === name);
    this.selected = name;
  }

  /** Draws the rows. A recording has no demo, because orders are for the current nodes. */
  show(model, demo) {
    const last = Math.max(1, ...[...model.nodes.values()].map((node) => node.state?.last ?? 0));
    const fits = this.#cellsThatFit();
    const first = Math.max(1, last - fits + 1);
    this.#rule(first, fits);
    for (const node of model.nodes.values()) {
      const row = this.rows.get(node.name);
      const alive = node.link === "open";
      const role = alive && node.state ? node.state.role : "dead";
      const paused = model.faults?.paused.has(node.name) ?? false;
      set(row.element, "class", `row ${role} ${paused ? "paused" : ""} ${this.selected === node.name ? "selected" : ""}`);
      setText(row.role, paused ? "paused" : alive ? node.state ? model.roleOf(node) : "" : !model.faults && model.witness ? "not reached" : LINK_TEXT[node.link] ?? "…");
      this.#cells(row, node, first, fits);
      const { state } = node;
      setText(row.facts, state ? facts(state, row.picked) : "");
      setText(row.version, node.status?.version ?? "");
      row.actions?.show(demo);
    }
  }

  /** Every fifth index, above the cells of all rows. */
  #rule(first, fits) {
    if (this.ruled === `${first} ${fits}`)
      return;
    this.ruled = `${first} ${fits}`;
    this.ruler.replaceChildren(...Array.from({ length: fits }, (_, i) =>
      el("li", {}, (i === 0 && first % 5 !== 4) || (first + i) % 5 === 0 ? lastDigits(first + i, 6) : "")));
  }

  #cells(row, node, first, fits) {
    while (row.cells.children.length < fits)
      row.cells.append(el("li", { class: "cell none" }));
    while (row.cells.children.length > fits)
      row.cells.lastChild.remove();
    const { state } = node;
    for (let i = 0; i < fits; i++) {
      const index = first + i;
      const cell = row.cells.children[i];
      const entry = state?.log[index - state.logFrom];
      set(cell, "data-index", entry ? index : null);
      if (!entry) {
        const gone = state && index < state.logFrom && index <= state.last;
        set(cell, "class", gone ? "cell compacted" : "cell none");
        set(cell, "title", gone ? `entry ${index}: in the snapshot, or before the entries that the dashboard has` : null);
        setText(cell, "");
        continue;
      }
      const done = index <= state.commit;
      set(cell, "class", `cell ${tint(entry.term)} ${done ? "done" : ""} ${index <= state.applied ? "applied" : ""}`);
      set(cell, "title", `entry ${index}, term ${entry.term}: ${entry.what}${done ? "" : " (not committed)"}`);
      setText(cell, lastDigits(entry.term, 3));
    }
    set(row.cells, "aria-label", state ? `${node.name}: ${state.last} entries, ${state.commit} committed` : node.name);
  }

  #cellsThatFit() {
    if (!this.fits) {
      const width = this.rows.values().next().value.cells.clientWidth;
      this.fits = Math.max(6, Math.min(MOST_CELLS, Math.floor((width + 3) / CELL_PX)));
    }
    return this.fits;
  }

  #row(name, act) {
    const role = el("span", { class: "role" });
    const cells = el("ol", { class: "cells" });
    const facts = el("p", { class: "facts-line" });
    const version = el("span", { class: "version" });
    const element = el("div", { class: "row", "data-node": name },
      el("h3", {}, el("span", { class: "lamp" }), el("span", {}, name), role), cells);
    const under = el("div", { class: "under" }, facts, version);
    element.append(under);
    const actions = act ? new Actions(name, act, false) : null;
    if (actions)
      under.append(actions.element);
    this.root.append(element);
    const row = { element, role, cells, facts, version, actions, picked: null };
    // A click shows an entry, and a second click the positions again.
    cells.addEventListener("click", (event) => {
      const index = Number(event.target.dataset?.index);
      row.picked = index && index !== row.picked ? index : null;
    });
    return row;
  }
}

/** The node's positions, or the selected entry. */
function facts(state, picked) {
  const entry = picked && state.log[picked - state.logFrom];
  return entry ? `entry ${count(picked)}, term ${entry.term}: ${entry.what}`
    : `committed ${count(state.commit)} · applied ${count(state.applied)} · last ${count(state.last)}`;
}
