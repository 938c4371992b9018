// The demo's remote control: kill, pause, restart and isolate nodes, split the network, and slow all nodes down.

import { byId, setText } from "./dom.js";
import { Faults } from "./faults.js";

const POLL_MS = 2000;
// The demo waits for its nodes, up to three times for one order.
const ORDER_MS = 40_000;
const REFUSAL_MS = 5000;

export class Demo {
  /**
   * @param {{control: string, token: string}} access the demo's address and token
   * @param {(record: import("./model.js").TapeRecord) => void} take gets the faults when they have changed
   */
  constructor(access, take) {
    // isLost: the demo has ended, or another one has replaced it.
    Object.assign(this, { access, take, running: new Set(), faults: new Faults(), canPause: false, isLost: false });
    this.orders = Promise.resolve();
    byId("demo").hidden = false;
    byId("heal").addEventListener("click", () => this.heal());
    for (const choice of document.querySelectorAll("input[name=slow]"))
      choice.addEventListener("change", () => this.slow(choice.value));
    this.#poll();
  }

  /** Sends an order for a node, or for "all". Like all orders, it returns whether the demo has carried it out. */
  act(node, action) {
    return this.#order("POST", `/nodes/${encodeURIComponent(node)}/${action}`, node);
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

  /** Heals the network, and starts or resumes these nodes. */
  async restore(nodes) {
    if (!await this.heal())
      return false;
    const orders = [
      ...nodes.filter((node) => !this.running.has(node)).map((node) => this.act(node, "start")),
      ...nodes.filter((node) => this.faults.paused.has(node)).map((node) => this.act(node, "resume")),
    ];
    return (await Promise.all(orders)).every(Boolean);
  }

  async #poll() {
    if (!document.hidden)
      await this.#order("GET", "/state");
    setTimeout(() => this.#poll(), POLL_MS);
  }

  /** One at a time, so that the demo gets them in order, and the last answer has the latest state. */
  #order(method, path, node) {
    return this.orders = this.orders.then(async () => {
      const answer = await fetch(this.access.control + path, {
        method, headers: { "X-Demo-Token": this.access.token }, signal: AbortSignal.timeout(ORDER_MS),
      }).catch(() => null);
      const state = answer?.ok && await answer.json().catch(() => null);
      this.isLost = !answer || answer.status === 403;
      if (state)
        this.#show(state);
      else if (this.isLost)
        this.#tell("The demo cannot be reached. This page reconnects when it runs again.", 0);
      else
        this.#tell(answer.status === 409 ? `${node} is down already.` : `The demo has refused with ${answer.status}.`, REFUSAL_MS);
      byId("heal").disabled = this.isLost || this.faults.isConnected;
      byId("speed").disabled = this.isLost;
      return Boolean(state);
    });
  }

  #tell(text, leastMs) {
    this.toldUntil = Date.now() + leastMs;
    byId("order").hidden = false;
    setText(byId("order"), text);
  }

  #show(state) {
    const named = (holds) => state.nodes.filter(holds).map((node) => node.node);
    const faults = { paused: named((node) => node.paused), isolated: named((node) => node.isolated), side: state.side };
    if (JSON.stringify(faults) !== this.taken)
      this.take({ t: Date.now(), faults });
    this.taken = JSON.stringify(faults);
    this.faults = new Faults(faults);
    this.running = new Set(named((node) => node.running));
    this.canPause = state.canPause;
    byId("order").hidden ||= Date.now() >= this.toldUntil;
    for (const choice of document.querySelectorAll("input[name=slow]"))
      choice.checked = Number(choice.value) === state.slow;
  }
}
