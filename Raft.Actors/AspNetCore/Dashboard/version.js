// The versions of a state machine that has a successor, and the buttons that rehearse and activate it. For a shard they
// cover all shards, if the process has them.

import { el, setText } from "./dom.js";
import { read } from "./list.js";

const INTERVAL_MS = 5000;

export class Version {
  #busy = false;

  /**
   * @param {HTMLElement} place
   * @param {boolean} isAdmin
   */
  constructor(place, isAdmin) {
    this.place = place;
    this.isAdmin = isAdmin;
    this.summary = el("p");
    this.outcome = el("p", { class: "note", role: "status" });
    this.rehearse = el("button", { type: "button", onclick: () => this.#order(true) }, "Rehearse");
    this.activate = el("button", { type: "button", class: "primary", onclick: () => this.#order(false) });
    this.card = el("section", { class: "card", id: "version" }, el("h2", {}, "Version"), this.summary,
      el("div", { class: "buttons" }, this.rehearse, this.activate), this.outcome);
    this.#poll();
  }

  async #poll() {
    for (;;) {
      if (!document.hidden) {
        const all = await read("v1/version?shards=all");
        this.#show(all.status === 409 ? await read("v1/version") : all);
      }
      await new Promise((done) => setTimeout(done, INTERVAL_MS));
    }
  }

  #show(versions) {
    if (!(versions.newest > 1))
      return;
    this.versions = versions;
    if (!this.card.isConnected)
      this.place.append(this.card);
    setText(this.summary, versions.shards ? `All ${versions.shards} shards: ${versions.summary}` : versions.summary);
    setText(this.activate, `Activate version ${versions.newest}`);
    this.rehearse.hidden = this.activate.hidden = !this.isAdmin || versions.newest <= versions.active;
    this.rehearse.disabled = this.#busy;
    this.activate.disabled = this.#busy || versions.notUpgraded.length > 0;
  }

  async #order(dryRun) {
    const { newest, shards } = this.versions;
    const what = shards ? `version ${newest} on all ${shards} shards` : `version ${newest}`;
    if (!dryRun && !confirm(`Activate ${what}? Commands wait while the state is converted, and you cannot roll back afterwards.`))
      return;
    this.#busy = true;
    this.#show(this.versions);
    setText(this.outcome, "The leader converts the state…");
    const answer = await read(`v1/version/${newest}/activate?${shards ? "shards=all&" : ""}dryRun=${dryRun}`, { method: "POST" });
    this.#busy = false;
    this.#show(answer.summary ? answer : this.versions);
    setText(this.outcome, answer.detail ?? (dryRun ? "The conversion works. Nothing has changed." : ""));
  }
}
