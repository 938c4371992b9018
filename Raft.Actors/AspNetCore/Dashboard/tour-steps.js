// The steps of the tour. Each one prepares the cluster that its text needs, so the reader can take them in any order.

import { ask } from "./access.js";
import { byId, count, el, setText } from "./dom.js";
import { CUT_OFF_TIMEOUT } from "./keys.js";

const KEY = "color";
const CHECK_MS = 100;
// Fast enough to wait for an election, and slow enough that a busy machine causes none.
const PREPARING = 10;

/** slow: how many times slower the cluster is. prepare: replaces {@link Stage#settle}. play: what the text tells. */
export const STEPS = [
  {
    title: "A leader and its followers",
    text: "One node leads. Its heartbeats reset the election timers of the others: the arcs. The cluster is ten times slower now.",
    slow: 10,
  },
  {
    title: "An election",
    text: "Play kills the leader. Its connections break, so its followers start pre-votes, and all but one withdraw. That one "
      + "starts a new term and asks for votes. With a majority it leads.",
    slow: 50,
    play: (stage) => stage.elect((demo) => demo.act(stage.leader, "kill")),
  },
  {
    title: "A split vote",
    text: "Play makes all nodes start an election at the same moment. Each votes for itself and rejects the others, so none gets a "
      + "majority. Random timers decide the next election.",
    slow: 20,
    play: (stage) => stage.elect((demo) => demo.act("all", "timeout")),
  },
  {
    title: "Log replication",
    text: "Play makes a client write. The leader appends the entry to its log and sends it to the followers: dashed cells. When a "
      + "majority has it on disk it is committed: filled cells.",
    slow: 50,
    play: (stage) => stage.write("A client", stage.leader, "green"),
  },
  {
    title: "A partition with two leaders and two clients",
    text: "Play cuts the leader off from the majority, which elects another one. Both accept a write, but only the one with a "
      + "majority can commit. The old leader steps down when a majority does not respond.",
    slow: 20,
    play: (stage) => stage.divide(),
  },
  {
    title: "The network heals",
    text: "Play heals the network. The old leader learns of the later term. Its entry was not committed, so the new leader's entry "
      + "replaces it. Then it is your turn: kill, pause, isolate and time out nodes, or draw a line between them.",
    slow: 20,
    prepare: async (stage, slow) => {
      if (stage.hasLostWrite)
        return;
      await stage.settle(slow);
      await stage.divide();
    },
    play: async (stage) => {
      await stage.order((demo) => demo.heal());
      await stage.until(() => stage.isSettled);
    },
  },
];

/** The cluster, for one run of a step. After the signal, each method throws before it does anything more. */
export class Stage {
  /**
   * @param {import("./tour.js").Tour} tour
   * @param {AbortSignal} signal says that the reader has left the step
   */
  constructor({ demo, model, origins, session }, signal) {
    Object.assign(this, { demo, model, origins, session, signal });
  }

  /** The name of the leader with the highest term, or null. */
  get leader() {
    return this.model.leader?.name ?? null;
  }

  /** Whether all voters are slow, follow one leader, and have an entry of its term. */
  get isSettled() {
    const { leader, voters } = this.model;
    return leader !== null && voters.every(({ link, state }) => link === "open" && state?.slow > 1
      && state.leader === leader.name && state.log.at(-1)?.term === leader.state.term);
  }

  /** Whether a node that is cut off has an entry in whose place the leader has committed another one. */
  get hasLostWrite() {
    const { leader, voters } = this.model;
    return leader !== null && voters.every((node) => node.link === "open") && voters.some(({ name, state }) =>
      this.demo.faults.cuts(name, leader.name) && state?.last > state?.commit && leader.state.commit > state.commit
      && state.term < leader.state.term);
  }

  /** @param {(demo: import("./demo.js").Demo) => Promise<boolean>} send */
  async order(send) {
    this.signal.throwIfAborted();
    if (!await send(this.demo))
      throw new Error("The demo has not carried out an order.");
  }

  async until(holds) {
    for (this.signal.throwIfAborted(); !holds(); this.signal.throwIfAborted())
      await new Promise((next) => setTimeout(next, CHECK_MS));
  }

  /** Ends all faults, waits until the cluster is settled, and sets its speed. */
  async settle(slow) {
    byId("tour-clients").replaceChildren();
    await this.order((demo) => demo.restore([...this.model.nodes.keys()]));
    if (!this.isSettled) {
      await this.order((demo) => demo.slow(PREPARING));
      await this.until(() => this.isSettled);
    }
    await this.order((demo) => demo.slow(slow));
    await this.until(() => this.isSettled && this.session.id);
  }

  /** Gives an order, and waits for the leader of a later term. */
  async elect(send) {
    const { term } = this.model;
    await this.order(send);
    await this.until(() => this.model.leader?.state.term > term);
  }

  /** Puts the leader into a minority, and writes at it and at its successor. */
  async divide() {
    const old = this.leader;
    const others = this.model.voters.map((node) => node.name).filter((name) => name !== old);
    const companions = others.splice(this.model.majority);
    await this.order((demo) => demo.split([old, ...companions]));
    await Promise.all([
      this.write("Client A", old, "red", `&timeout=${CUT_OFF_TIMEOUT}`),
      this.elect((demo) => demo.act(others[0], "timeout")).then(() => this.write("Client B", this.leader, "blue")),
    ]);
  }

  /** A client writes at one node, which does not forward the request. */
  async write(client, node, value, query = "") {
    this.signal.throwIfAborted();
    const line = el("li", {}, `${client} sets ${KEY} = ${value} at ${node}…`);
    byId("tour-clients").append(line);
    try {
      const answer = await ask(`${this.origins.get(node)}/v1/kv/${KEY}?forward=false${query}`, {
        method: "PUT", headers: this.session.headers(), body: new TextEncoder().encode(value),
      });
      const body = await answer.json();
      setText(line, `${client}: ${KEY} = ${value} at ${node} is `
        + (answer.ok ? `committed at index ${count(body.index)}, term ${body.term}.` : `not confirmed: ${body.detail}`));
    } catch {
      setText(line, `${client}: ${node} failed before it responded.`);
    }
  }
}
