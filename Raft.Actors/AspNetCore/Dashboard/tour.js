// A tour of the demo in steps that the reader advances. Each step changes the cluster and explains what happens.

import { ask } from "./access.js";
import { byId, count, el, setText } from "./dom.js";

const KEY = "color";
const SLOW = 10;
// An isolated leader stays the leader for an election timeout. This speed gives the user enough time to see it.
const SLOWER = 20;
const CHECK_MS = 100;
// By the nodes' slow clocks. It is enough for a commit, and ends before the old leader steps down.
const CLIENT_TIMEOUT = "500ms";

const STEPS = [
  {
    title: "A leader and its followers",
    text: "One node leads. Its heartbeats reset the election timers of the others: the arcs. The cluster is ten times slower now.",
    play: (tour) => tour.demo.slow(SLOW),
  },
  {
    title: "An election",
    text: "The leader is killed. Its followers start pre-votes, and all but one withdraw. That one starts a new term and asks for votes. "
      + "With a majority it leads.",
    play: async (tour) => {
      await tour.demo.act(tour.leader, "kill");
      await tour.until(() => tour.leader);
    },
  },
  {
    title: "A split vote",
    text: "The killed node runs again, the new leader is killed, and the timers of all others expire at once. Each votes for itself, so none "
      + "may get a majority. Random timers decide the next election.",
    play: async (tour) => {
      await tour.startAll();
      const killed = tour.leader;
      await tour.demo.act(killed, "kill");
      await Promise.all(tour.names.filter((name) => name !== killed).map((name) => tour.demo.act(name, "timeout")));
      await tour.until(() => tour.leader);
    },
  },
  {
    title: "Log replication",
    text: "A client writes. The leader appends the entry to its log and sends it to the followers: dashed cells. When a majority has it on disk "
      + "it is committed: filled cells.",
    play: async (tour) => {
      await tour.startAll();
      await tour.write("A client", tour.leader, "green");
    },
  },
  {
    title: "A partition with two leaders and two clients",
    text: "The old leader is cut off from the majority, which elects another one. Both accept a write, but only the one with a majority can "
      + "commit. The old leader steps down when a majority does not respond.",
    play: async (tour) => {
      const [old, ...others] = [tour.leader, ...tour.names.filter((name) => name !== tour.leader)];
      await tour.demo.slow(SLOWER);
      const minority = Math.floor((tour.names.length - 1) / 2);
      await tour.demo.split([old, ...others.splice(0, minority - 1)]);
      await tour.demo.act(others[0], "timeout");
      await tour.until(() => tour.leader && tour.leader !== old);
      await Promise.all([tour.write("Client A", old, "red"), tour.write("Client B", tour.leader, "blue")]);
    },
  },
  {
    title: "The network heals",
    text: "The old leader gets a message with the later term and becomes a follower. Its entry was not committed, so the new "
      + "leader's entry replaces it. Now it is your turn: kill, pause, isolate and time out nodes, or draw a line between them.",
    play: async (tour) => {
      await tour.demo.heal();
      await tour.demo.slow(1);
    },
  },
];

export class Tour {
  /**
   * @param {import("./demo.js").Demo} demo
   * @param {import("./model.js").Model} model the live one
   * @param {Map<string, string>} origins the nodes' addresses
   */
  constructor(demo, model, origins) {
    Object.assign(this, { demo, model, origins, names: [...model.nodes.keys()], at: null });
    const start = byId("tour-start");
    start.hidden = this.names.length < 3;
    start.addEventListener("click", () => this.#show(0));
    byId("tour-next").addEventListener("click", () => this.at + 1 < STEPS.length ? this.#show(this.at + 1) : this.#end());
    byId("tour-end").addEventListener("click", () => this.#end());
  }

  /** The name of the leader with the highest term, or null. */
  get leader() {
    return this.model.leader?.name ?? null;
  }

  /** Waits until something holds, or the tour ends. */
  async until(holds) {
    while (this.at !== null && !holds())
      await new Promise((next) => setTimeout(next, CHECK_MS));
  }

  /** Starts the nodes that are down, and waits until all nodes answer and one leads. */
  async startAll() {
    await Promise.all(this.names.map((name) => this.demo.act(name, "start")));
    await this.until(() => this.leader && [...this.model.nodes.values()].every((node) => node.link === "open"));
  }

  /** A client writes at one node, which does not forward the request. */
  async write(client, node, value) {
    const line = el("li", {}, `${client} sets ${KEY} = ${value} at ${node}…`);
    byId("tour-clients").append(line);
    try {
      const answer = await ask(`${this.origins.get(node)}/v1/kv/${KEY}?forward=false&timeout=${CLIENT_TIMEOUT}`, {
        method: "PUT", body: new TextEncoder().encode(value),
      });
      const body = await answer.json();
      setText(line, `${client}: ${KEY} = ${value} at ${node} is `
        + (answer.ok ? `committed at index ${count(body.index)}, term ${body.term}.` : `not confirmed: ${body.detail}`));
    } catch (error) {
      setText(line, `${client}: ${node} failed before it responded.`);
    }
  }

  async #show(at) {
    const next = byId("tour-next");
    this.at = at;
    byId("tour").hidden = false;
    byId("tour-start").disabled = next.disabled = true;
    setText(byId("tour-title"), `${at + 1} of ${STEPS.length}: ${STEPS[at].title}`);
    setText(byId("tour-text"), STEPS[at].text);
    setText(next, at + 1 < STEPS.length ? "Next" : "Done");
    byId("tour-end").hidden = at + 1 === STEPS.length;
    byId("tour-clients").replaceChildren();
    await STEPS[at].play(this);
    next.disabled = false;
    if (this.at === at)
      next.focus();
  }

  /** Heals the network and starts all nodes, after any step. */
  async #end() {
    this.at = null;
    byId("tour").hidden = true;
    byId("tour-start").disabled = false;
    await this.demo.heal();
    await this.demo.slow(1);
    await Promise.all(this.names.map((name) => this.demo.act(name, "start")));
  }
}
