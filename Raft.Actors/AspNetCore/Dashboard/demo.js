// The demo's remote control: kill, pause, restart and isolate nodes, split the network, and slow all nodes down.

import { byId, setText, set } from "./dom.js";

const POLL_MS = 2000;

export class Demo {
  /** @param {{control: string, token: string}} access the demo's address and token */
  constructor(access) {
    this.access = access;
    this.running = new Set();
    this.paused = new Set();
    this.isolated = new Set();
    this.side = new Set();
    this.canPause = false;
    this.asked = this.pending = 0;
    byId("demo").hidden = false;
    byId("heal").addEventListener("click", () => this.heal());
    for (const choice of document.querySelectorAll("input[name=slow]"))
      choice.addEventListener("change", () => this.slow(choice.value));
    this.#poll();
  }

  /** Sends an order for a node. */
  act(node, action) {
    return this.#order("POST", `/nodes/${encodeURIComponent(node)}/${action}`);
  }

  /** Connects all nodes again. */
  heal() {
    return this.act("all", "heal");
  }

  /** Splits the network: these nodes, and all others. */
  split(nodes) {
    return this.#order("POST", `/split/${nodes.map(encodeURIComponent).join(",")}`);
  }

  /** Makes all nodes and their network so many times slower. */
  slow(factor) {
    return this.#order("POST", `/slow/${factor}`);
  }

  async #poll() {
    // The answer to an order has a later state.
    if (!document.hidden && this.pending === 0)
      await this.#order("GET", "/state");
    setTimeout(() => this.#poll(), POLL_MS);
  }

  async #order(method, path) {
    const note = byId("order");
    const turn = ++this.asked;
    this.pending++;
    try {
      const answer = await fetch(this.access.control + path, { method, headers: { "X-Demo-Token": this.access.token } });
      if (!answer.ok)
        throw new Error(`the demo refused with ${answer.status}`);
      const state = await answer.json();
      // An answer to an earlier request may have the state before the latest change.
      if (turn === this.asked)
        this.#take(state);
      note.hidden = true;
    } catch (error) {
      note.hidden = false;
      set(note, "class", "result bad");
      setText(note, `The demo cannot be reached: ${error.message}`);
    } finally {
      this.pending--;
    }
  }

  /** Whether messages between two nodes are dropped. */
  cuts(a, b) {
    return this.isolated.has(a) || this.isolated.has(b) || this.side.has(a) !== this.side.has(b);
  }

  #take(state) {
    const named = (holds) => new Set(state.nodes.filter(holds).map((node) => node.node));
    this.running = named((node) => node.running);
    this.paused = named((node) => node.paused);
    this.isolated = named((node) => node.isolated);
    this.side = new Set(state.side);
    this.canPause = state.canPause;
    byId("heal").hidden = this.side.size === 0 && this.isolated.size === 0;
    for (const choice of document.querySelectorAll("input[name=slow]"))
      choice.checked = Number(choice.value) === state.slow;
  }
}
