// Connects the parts of the page: the nodes' events change the model, and the page draws the model many times a second.

import { ask, askWithToken, showTokenButton } from "./access.js";
import { Actions } from "./actions.js";
import { Application } from "./application.js";
import { Graphs, Timeline } from "./charts.js";
import { Demo } from "./demo.js";
import { byId, count, el, reducedMotion, setText } from "./dom.js";
import { Feed } from "./feed.js";
import { Health } from "./health.js";
import { describe, keepPage, otherNodes } from "./keep.js";
import { read, TIMEOUT_MS } from "./keys.js";
import { Logs } from "./logs.js";
import { Model } from "./model.js";
import { Player } from "./player.js";
import { notice } from "./problems.js";
import { Ring } from "./ring.js";
import { Session } from "./session.js";
import { Store } from "./store.js";
import { largestGroup, story } from "./story.js";
import { Tape } from "./tape.js";
import { Tour } from "./tour.js";

const FRAME_MS = 30;
const DRAW_MS = 120;
const CHART_MS = 1000;
const MEMBERS_MS = 2000;

async function start() {
  const { node: self, nodes, demo: access, ...embedded } = await describe((limitMs) => askWithToken("v1/dashboard", limitMs));
  const group = embedded.group ? embedded : null;
  showTokenButton();
  if (!group)
    keepPage();
  const names = Object.keys(nodes).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const origins = new Map(names.map((name) =>
    [name, group ? `nodes/${encodeURIComponent(name)}` : name === self ? location.origin : nodes[name]]));
  const page = new Page(self, names, origins, access, group);
  reloadWhenNodesChange(page, listed(nodes));
  if (access)
    reloadWhenDemoRestarts(page);
}

const listed = (nodes) => JSON.stringify(Object.entries(nodes).sort());

/**
 * With autopilot, and in an application, the list of nodes changes. A page shows the nodes that it was loaded with, so
 * it loads itself again: after the new list was the same in two checks, and not during a replay or while the user types.
 */
function reloadWhenNodesChange(page, shown) {
  let before = shown;
  setInterval(async () => {
    if (!(page.live.autopilot || page.group) || page.player.model || document.hidden
      || document.querySelector("#browser[open], #entry[open], #contents :checked") || document.activeElement?.closest("#form, #contents form"))
      return;
    const now = await ask("v1/dashboard").then((answer) => answer.json()).then(({ nodes }) => listed(nodes)).catch(() => shown);
    if (now !== shown && now === before)
      location.reload();
    before = now;
  }, MEMBERS_MS);
}

/** Another demo has another address, to which only a new page may connect. A replay is not interrupted. */
async function reloadWhenDemoRestarts({ demo, player }) {
  // A stored page has the policy of the demo that served it.
  let isBlocked = false;
  document.addEventListener("securitypolicyviolation", (event) => isBlocked ||= event.blockedURI.startsWith(demo.access.control));
  for (;;) {
    await new Promise((later) => setTimeout(later, MEMBERS_MS));
    const now = demo.isLost && await read("v1/dashboard").catch(() => null);
    if (now?.demo && (isBlocked || now.demo.token !== demo.access.token) && !player.model)
      return location.reload();
  }
}

class Page {
  constructor(self, names, origins, access, group) {
    this.group = group;
    this.origins = origins;
    this.live = new Model(names);
    this.tape = new Tape(names);
    this.demo = access ? new Demo(access, (record) => this.#take(record)) : null;
    this.#build(this.live);
    this.timeline = new Timeline();
    this.graphs = group ? null : new Graphs();
    // Of the nodes that can reach each other, the node that served this page is the first.
    const alive = () => this.#connected.sort((a, b) => (b.name === self) - (a.name === self)).map((node) => this.#target(node));
    const selected = () => this.selected && !this.player.model ? this.#target(this.live.nodes.get(this.selected.name)) : null;
    const session = this.demo && new Session(() => this.live.leader && alive()[0]);
    this.store = group ? null : new Store(alive, selected, session, (list) => this.#take({ t: Date.now(), ...list }));
    this.application = group ? new Application(group, this.live) : null;
    this.player = new Player(this.tape, () => this.#showModel(this.player.model));
    byId("kill-leader").addEventListener("click", () => {
      if (this.live.leader)
        this.demo.act(this.live.leader.name, "kill");
    });
    this.tour = this.demo && new Tour(this.demo, this.live, origins, session);
    this.drawnAt = this.chartedAt = this.tickedAt = 0;
    this.feed = new Feed(origins, (record) => this.#take(record), group !== null);
    this.health = group ? null : new Health(origins, this.live, (record) => this.#take(record), self, this.demo !== null);
    requestAnimationFrame((now) => this.#frame(now));
  }

  get #model() {
    return this.player.model ?? this.live;
  }

  get #connected() {
    return largestGroup([...this.live.nodes.values()], this.live.faults);
  }

  /** @returns {import("./keys.js").Target} */
  #target(node) {
    const { name, state } = node;
    const isCutOff = !this.#connected.includes(node);
    return { name, origin: this.origins.get(name), applied: state?.applied ?? 0, timeoutMs: TIMEOUT_MS * this.live.slow, isCutOff };
  }

  #take(record) {
    this.tape.add(record);
    this.live.apply(record);
  }

  /** Draws the nodes of a model for the first time. */
  #build(model) {
    this.drawn = [...model.nodes.keys()].join();
    const act = this.demo && model === this.live ? (node, action) => this.demo.act(node, action) : null;
    this.ring = new Ring(byId("ring"), [...model.nodes.keys()], {
      select: (node) => this.#select(this.selected?.name === node ? null : node, act),
      split: act ? (nodes) => this.demo.split(nodes) : null,
    });
    this.logs = new Logs([...model.nodes.keys()], act);
    this.#select(null, act);
  }

  /** Shows the buttons for a node below the ring, and marks its log. The store sends its requests there. */
  #select(node, act) {
    this.selected = node ? new Actions(node, act ?? (() => {}), true) : null;
    this.ring.select(node);
    this.logs.select(node);
    const hint = act ? [el("span", { class: "key" }, "Select a node to time it out, or to write at it.")] : [];
    byId("selected").replaceChildren(...(node ? [el("b", {}, node), ...(act ? [this.selected.element] : [])] : hint));
  }

  /** Shows another model from now on: the recorded one, or the live one. */
  #showModel(model) {
    // A recording may have other nodes.
    this.#build(model ?? this.live);
    document.body.classList.toggle("replaying", model !== null);
    for (const field of document.querySelectorAll("#form input, #form button, #browse"))
      field.disabled = model !== null;
    this.ring.clear();
    this.chartedAt = this.drawnAt = 0;
  }

  #frame(now) {
    requestAnimationFrame((next) => this.#frame(next));
    if (now - this.tickedAt < (reducedMotion.matches ? DRAW_MS : FRAME_MS))
      return;
    this.tickedAt = now;
    this.live.advance(Date.now());
    this.player.tick(now);
    const model = this.#model;
    const messages = model.takeMessages();
    if (this.player.model)
      this.live.takeMessages();
    if (this.application?.showsRing ?? true) {
      this.ring.launch(messages, model);
      this.ring.tick(model.now, model);
    }
    if (now - this.drawnAt > DRAW_MS)
      this.#draw(now, model);
  }

  #draw(now, model) {
    this.drawnAt = now;
    // Orders are for the current nodes, and a recording shows earlier ones.
    const demo = this.player.model || this.demo?.isLost ? null : this.demo;
    this.ring.show(model);
    this.tour?.show();
    this.logs.show(model, demo);
    this.selected?.show(demo);
    this.health?.show(model);
    this.store?.show(model.list);
    this.store?.refresh();
    this.application?.show();
    setText(byId("fact-leader"), model.leader?.name ?? model.witness?.state.leader ?? "none");
    setText(byId("fact-term"), count(model.term));
    setText(byId("fact-commit"), count(model.commit));
    const up = [...model.nodes.values()].filter((node) => node.link === "open").length;
    setText(byId("fact-up"), `${up} of ${model.nodes.size}`);
    setText(byId("story"), story(model, this.group ? null : this.origins));
    setText(byId("autopilot"), model.autopilot ? `Autopilot: ${model.autopilot}` : "");
    byId("autopilot").hidden = !model.autopilot;
    byId("kill-leader").disabled = !demo || !this.live.leader;
    if (now - this.chartedAt > CHART_MS) {
      this.chartedAt = now;
      this.timeline.show(model);
      this.graphs?.show(model.samples);
    }
  }
}

start().catch((error) => {
  setText(byId("story"), "");
  const links = otherNodes().flatMap((href) => [" ", el("a", { href }, href)]);
  const others = links.length > 0 ? [notice("Try another node:", ...links)] : [];
  byId("problems").replaceChildren(notice(`The dashboard cannot start: ${error.message}`), ...others);
});
