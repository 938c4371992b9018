// The first screen of an application's group: its problems, its work in numbers, and its members.

import { offerBootstrap } from "./bootstrap.js";
import { Graphs, milliseconds } from "./charts.js";
import { byId, count, el, replace, set, setText, size } from "./dom.js";
import { read, updateRows } from "./list.js";
import { notice, problemItem } from "./problems.js";

const ACTIVITY_MS = 1000;
const STATUS_MS = 2000;
const TIMEOUT_MS = 5000;
const SAMPLES = 60;
const RATE_SAMPLES = 10;
const HEADINGS = ["Member", "Role", "Term", "Applied", "Snapshot", "Address"];
const VIEW_OF = { "effects-failing": "#failing", "failures-unhandled": "#failures" };
const NO_ANSWER = { connecting: "…", silent: "no response", down: "no response" };

const sum = (samples, field) => samples.reduce((total, sample) => total + (sample[field] ?? 0), 0);
const known = (value, format = count) => value === null || value === undefined ? "–" : format(value);

export class Overview {
  /**
   * @param {string} kind the kind of the group
   * @param {import("./model.js").Model} live has the states of the members
   * @param {(activity: object) => void} counted gets each answer of v1/activity
   */
  constructor(kind, live, counted) {
    this.live = live;
    this.samples = [];
    this.addresses = new Map();
    this.#build(kind);
    this.graphs = new Graphs();
    poll("v1/status?problems=group", STATUS_MS, (status) => this.#showStatus(status));
    poll("v1/activity", ACTIVITY_MS, (activity) => {
      this.#sample(activity.leader);
      this.#showActivity(activity);
      counted(activity);
    });
  }

  /** Draws the members. */
  show() {
    const { live } = this;
    updateRows(this.members, [...live.nodes.values()].map((node) => {
      const state = node.link === "open" ? node.state : null;
      const role = state ? live.roleOf(node) : NO_ANSWER[node.link] ?? "…";
      const tone = role === "leader" ? "healthy" : role === NO_ANSWER.down ? "unhealthy" : null;
      return [
        node.name, el("span", { class: tone }, role), known(state?.term), known(state?.applied),
        state?.snapshot === 0 ? "none" : known(state?.snapshot), this.addresses.get(node.name) ?? "",
      ];
    }), HEADINGS);
  }

  #build(kind) {
    const tile = (id, label, href) => el(href ? "a" : "div", { id, class: "card", href }, label, el("b", {}, "–"));
    this.members = el("tbody");
    this.about = el("p", { class: "key" });
    const charts = document.querySelector(".charts");
    document.querySelector("main").prepend(
      // For what concerns the release of the application.
      el("div", { id: "application" }),
      el("div", { class: "tiles" },
        tile("tile-rate", "Commands per second"), tile("tile-latency", "Mean latency"),
        ...kind !== "machine" ? [] : [
          tile("tile-timers", "Timers", "#timers"), tile("tile-effects", "Pending effects", "#effects"),
          tile("tile-failing", "Failing effects", "#failing"),
        ]),
      el("section", { id: "members", class: "card members", "aria-labelledby": "h-members" },
        el("h2", { id: "h-members" }, "Members"),
        el("table", {}, el("thead", {}, el("tr", {}, ...HEADINGS.map((text) => el("th", { scope: "col" }, text)))), this.members),
        this.about),
      charts);
    setText(byId("h-charts"), "The last minute");
    for (const [id, text] of [["rate", "Commands per second"], ["latency", "Latency on the leader"]]) {
      byId(`${id}-now`).previousSibling.textContent = text;
      set(byId(id), "aria-label", `${text} over the last minute`);
    }
  }

  async #showStatus({ problems, detail, node, version, sizeBytes, quotaBytes, autopilot, peers }) {
    // Without an answer, the page must not keep saying that all is well.
    offerBootstrap(byId("problem-area"), problems ?? []);
    if (!problems)
      replace(byId("problems"), [`The problems are unknown. ${detail ?? `${node} is too old to report them.`}`], notice);
    else if (problems.length === 0)
      replace(byId("problems"), ["No problems"], (text) => el("li", { class: "fine" }, text));
    else
      replace(byId("problems"), problems, (problem) => problemItem(problem, VIEW_OF[problem.code]));
    setText(this.about, !node ? "" : [
      `This dashboard comes from ${node}, which runs RaftAkka ${version}.`,
      sizeBytes && `The state takes ${size(sizeBytes)} of ${size(quotaBytes)}.`, autopilot && `Autopilot: ${autopilot}`,
    ].filter(Boolean).join(" "));
    // A status lacks the address of its own node, so the members are read when the others have changed.
    if (peers && (this.addresses.size === 0 || peers.some((peer) => this.addresses.get(peer.node) !== peer.address))) {
      const { members } = await read("v1/members?consistency=stale");
      this.addresses = new Map(members?.map((member) => [member.node, member.address]));
    }
  }

  /** The leader counts its commands and their time. Only two readings of one term can be compared. */
  #sample(leader) {
    const [before, now] = [this.reading, leader && { ...leader, at: performance.now() - leader.ageMs }];
    const isComparable = before && now?.term === before.term && now.at > before.at && now.commands >= before.commands;
    const [commands, ms, seconds] = isComparable
      ? [now.commands - before.commands, now.commandMs - before.commandMs, (now.at - before.at) / 1000] : [];
    this.reading = now;
    // A hidden tab asks nothing, so the earlier samples are not of the last minute.
    if (seconds > 2 * TIMEOUT_MS / 1000) {
      this.samples = [];
      return;
    }
    this.samples.push({ commands, ms, seconds, rate: isComparable ? commands / seconds : null, latency: commands > 0 ? ms / commands : null });
    this.samples = this.samples.slice(-SAMPLES - 1);
  }

  #showActivity({ timers, effects, failingEffects }) {
    const [recent, commands] = [this.samples.slice(-RATE_SAMPLES), sum(this.samples, "commands")];
    const rate = this.reading && sum(recent, "seconds") > 0 ? sum(recent, "commands") / sum(recent, "seconds") : null;
    const values = {
      rate: known(rate, (value) => count(Number(value.toFixed(value < 10 ? 1 : 0)))),
      latency: commands > 0 ? milliseconds(sum(this.samples, "ms") / commands) : "–",
      timers: known(timers), effects: known(effects), failing: known(failingEffects),
    };
    for (const [name, text] of Object.entries(values)) {
      if (byId(`tile-${name}`))
        setText(byId(`tile-${name}`).lastChild, text);
    }
    byId("tile-failing")?.classList.toggle("bad", failingEffects > 0);
    this.graphs.show(this.samples);
  }
}

async function poll(url, intervalMs, take) {
  for (;;) {
    const later = new Promise((done) => setTimeout(done, intervalMs));
    if (!document.hidden)
      take(await read(url, { signal: AbortSignal.timeout(TIMEOUT_MS) }));
    await later;
  }
}
