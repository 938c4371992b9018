// The state of the cluster at one moment. Only events change it, live or recorded ones, so a replay shows the same as
// the live page.

import { Faults } from "./faults.js";

const MOST_EVENTS = 80;
const SAMPLE_MS = 1000;
const SAMPLES = 60;
// A leader without a majority steps down much earlier.
const SURE_MS = 4000;

/**
 * @typedef {{t: number, node?: string, frame?: object, link?: string, items?: object[], status?: object, faults?: object}}
 *   TapeRecord
 */

export class Model {
  /**
   * @param {string[]} names the nodes, in the order of the ring
   * @param {boolean} simulated whether the events are from a simulation
   */
  constructor(names, simulated = false) {
    // Simulated nodes run from the beginning.
    const link = simulated ? "open" : "connecting";
    this.nodes = new Map(names.map((name) => [name, {
      name, link, since: 0, state: null, status: null, timer: null, reason: null,
      votes: new Map(), spans: [], leadsAt: 0, backAt: 0,
    }]));
    // Null until a node has listed its keys.
    this.list = null;
    // Null without a demo.
    this.faults = null;
    // Whether its time stands still, as in a paused replay.
    this.isStill = false;
    this.events = [];
    this.samples = [];
    this.messages = [];
    this.now = 0;
    this.settings = { heartbeatMs: 100, electionMinMs: 500, electionMaxMs: 1000 };
    this.nextSample = 0;
  }

  /** Applies one event. */
  apply(record) {
    this.advance(record.t);
    if (record.items)
      this.list = { items: record.items, total: record.total, more: record.more };
    if (record.faults)
      this.#applyFaults(new Faults(record.faults));
    const node = this.nodes.get(record.node);
    if (!node)
      return;
    if (record.link)
      this.#connect(node, record.link);
    if (record.status)
      node.status = record.status;
    if (record.frame)
      this.#applyFrame(node, record.frame, record.t);
  }

  /** Moves the time on. */
  advance(t) {
    this.now = Math.max(this.now, t);
    if (this.nextSample === 0)
      this.nextSample = t + SAMPLE_MS;
    if (t - this.nextSample > SAMPLES * SAMPLE_MS)
      this.nextSample = t;
    while (this.nextSample <= t) {
      this.#sample(this.nextSample);
      this.nextSample += SAMPLE_MS;
    }
  }

  /** Messages to draw since the last call. */
  takeMessages() {
    const taken = this.messages;
    this.messages = [];
    return taken;
  }

  /** The leader with the highest term, of the nodes that answer. */
  get leader() {
    let leader = null;
    for (const node of this.nodes.values()) {
      if (node.link === "open" && node.state?.role === "leader" && node.state.term >= (leader?.state.term ?? 0))
        leader = node;
    }
    return leader;
  }

  /**
   * A node that answers and still has a leader although this browser has reached no majority for some time. So a majority
   * runs, and only the browser does not reach it.
   */
  get witness() {
    const out = this.voters.filter((node) => node.link !== "open");
    return this.voters.length - out.length < this.majority && out.every((node) => this.now - node.since > SURE_MS * this.slow)
      ? this.voters.find((node) => node.link === "open" && node.state?.leader) ?? null
      : null;
  }

  /** The node with the latest members: the leader, or without one any member. */
  get #latest() {
    const answering = [...this.nodes.values()].filter((node) => node.link === "open" && node.state);
    return this.leader ?? answering.find((node) => node.state.voters?.length > 0) ?? answering[0];
  }

  /** What autopilot does, or waits for; null while it is off. */
  get autopilot() {
    return this.#latest?.state.autopilot ?? null;
  }

  /** The nodes that vote. The others are learners, were removed, or wait to become members. */
  get voters() {
    const names = this.#latest?.state.voters ?? [];
    const all = [...this.nodes.values()];
    const voters = all.filter((node) => names.includes(node.name));
    return voters.length > 0 ? voters : all;
  }

  /** The role of a node that answers. */
  roleOf(node) {
    return node.state.role === "follower" && !this.voters.includes(node) ? "non-voter" : node.state.role;
  }

  get term() {
    return Math.max(0, ...[...this.nodes.values()].map((node) => node.state?.term ?? 0));
  }

  get commit() {
    return Math.max(0, ...[...this.nodes.values()].map((node) => node.state?.commit ?? 0));
  }

  get slow() {
    return Math.max(1, ...[...this.nodes.values()].map((node) => (node.link === "open" && node.state?.slow) || 1));
  }

  /** How many votes have reached a node. */
  votesOf(node) {
    return [...node.votes.values()].filter((arrives) => arrives <= this.now).length;
  }

  get majority() {
    return Math.floor(this.voters.length / 2) + 1;
  }

  #connect(node, link) {
    if (node.link === link)
      return;
    const was = node.link;
    node.link = link;
    node.since = this.now;
    if (link === "open") {
      if (was === "down" || was === "silent") {
        node.backAt = this.now;
        this.#addEvent(`${node.name} runs again`, "back");
      }
    } else if (link === "down") {
      node.timer = null;
      if (was !== "connecting")
        this.#addEvent(`${node.name} is down`, "dead");
    } else if (link === "silent") {
      node.timer = null;
      this.#addEvent(`${node.name} does not respond`, "dead");
    }
    this.#mark(node);
  }

  #applyFaults(faults) {
    for (const [text, kind] of faults.since(this.faults ?? new Faults()))
      this.#addEvent(text, kind);
    this.faults = faults;
  }

  #applyFrame(node, frame, t) {
    const before = node.state;
    // A process that has just started again does not have its old state.
    if (frame.settings || !before)
      Object.assign(node, { state: frame.state ?? null, reason: null });
    if (node.link !== "open")
      this.#connect(node, "open");
    if (frame.settings)
      this.settings = frame.settings;
    const first = frame.news?.[0]?.at ?? 0;
    for (const item of frame.news ?? []) {
      if (item.kind === "role")
        this.#change(node, item);
      else
        this.#send(node, item, t + Math.min(200, Math.max(0, item.at - first)));
    }
    if (frame.state) {
      node.state = frame.state;
      if (before)
        this.#addDiscarded(node, before);
      if (frame.settings && frame.state.role === "leader")
        this.#addLeader(node.name, frame.state.term);
      if (frame.state.timerMs !== undefined)
        this.#reset(node, frame.state.timerMs, t);
      this.#mark(node);
    }
  }

  /** A timer that ends later than before was reset. */
  #reset(node, ms, t) {
    const ends = t + ms;
    if (!node.timer || Math.abs(ends - node.timer.ends) > 15)
      node.timer = { ends, span: ms };
  }

  #change(node, item) {
    if (item.role === "canvassing" || item.role === "candidate")
      node.votes = new Map([[node.name, 0]]);
    node.reason = item.reason ?? null;
    const why = item.reason ? `: ${item.reason}` : "";
    if (item.role === "canvassing")
      this.#addEvent(`${node.name} starts a pre-vote for term ${item.term + 1}${why}`, "ask");
    else if (item.role === "candidate")
      this.#addEvent(`${node.name} is a candidate in term ${item.term}${why}`, "stand");
    else if (item.role === "leader")
      this.#addLeader(node.name, item.term);
    else if (node.state?.role === "leader")
      this.#addEvent(`${node.name} steps down${why}`, "ask");
    if (node.state)
      node.state = { ...node.state, role: item.role === "canvassing" ? "candidate" : item.role,
        canvassing: item.role === "canvassing", term: item.term, leader: item.leader ?? null };
    this.#mark(node);
  }

  #send(node, item, at) {
    this.messages.push({ ...item, from: node.name, at });
    if (this.messages.length > 400)
      this.messages.splice(0, 200);
    const asker = this.nodes.get(item.to);
    const kind = asker?.state?.canvassing ? "preVoteReply" : "voteReply";
    if (asker && item.kind === kind && item.ok && !item.lost)
      asker.votes.set(node.name, at + (item.delayMs ?? 0));
  }

  /** Continues the node's line in the timeline: a span ends when the role, the term or the connection changes. */
  #mark(node) {
    const kind = node.link !== "open" ? "dead" : node.state?.role ?? "unknown";
    const term = node.state?.term ?? 0;
    const last = node.spans.at(-1);
    if (kind === "leader" && last?.kind !== "leader")
      node.leadsAt = this.now;
    if (last && last.kind === kind && last.term === term)
      return;
    if (last)
      last.to = this.now;
    node.spans.push({ kind, term, from: this.now, to: null });
    if (node.spans.length > 300)
      node.spans.shift();
  }

  #sample(t) {
    const leader = this.leader;
    const commit = this.commit;
    const before = this.samples.at(-1);
    // Before the first state of a node, the commit index is not known.
    this.samples.push({
      t, commit, rate: before?.commit > 0 ? Math.max(0, commit - before.commit) : 0, latency: leader?.state.latencyMs ?? null,
    });
    if (this.samples.length > SAMPLES + 1)
      this.samples.shift();
  }

  /** Adds a leader once, because a page that has just been opened may get the same leader from two events. */
  #addLeader(name, term) {
    const text = `${name} leads term ${term}`;
    if (!this.events.some((event) => event.text === text))
      this.#addEvent(text, "lead", term);
  }

  /** Adds the entries that a leader has replaced. Each entry after the first one is gone too (§5.3). */
  #addDiscarded({ name, state }, before) {
    const isGone = (entry, index) => index > before.commit
      && (index > state.last || (state.log[index - state.logFrom] ?? entry).term !== entry.term);
    const first = before.log.findIndex((entry, i) => isGone(entry, before.logFrom + i));
    if (first < 0)
      return;
    const [{ term, what }, ...more] = before.log.slice(first);
    const rest = more.length > 0 ? `, and ${more.length} more` : "";
    this.#addEvent(`${name} discards the uncommitted entry ${before.logFrom + first} of term ${term} (${what})${rest}`, "dead");
  }

  #addEvent(text, kind, term = 0) {
    this.events.unshift({ t: this.now, text, kind, term });
    this.events.length = Math.min(this.events.length, MOST_EVENTS);
  }
}
