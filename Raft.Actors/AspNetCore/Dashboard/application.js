// The page of an application's group. It has one view at a time, whose name is in the address, and begins with the
// overview.

import { Contents } from "./contents.js";
import { byId, count, el, set, setText } from "./dom.js";
import { Overview } from "./overview.js";
import { Version } from "./version.js";

const TITLES = {
  overview: "Overview", effects: "Effects", timers: "Timers", failures: "Failures", state: "State", journal: "Journal",
  tables: "Tables", commands: "Commands", ring: "Ring and logs",
};
const OF_KIND = { machine: ["effects", "timers", "failures", "state"], tables: ["tables", "effects", "timers", "failures"], journal: ["journal"] };

export class Application {
  /**
   * @param {{group: string, kind: string, isAdmin: boolean, hasTables?: boolean}} description
   * @param {import("./model.js").Model} live
   */
  constructor({ group, kind, isAdmin, hasTables }, live) {
    document.title = `${group} · Raft`;
    byId("mode").before(el("a", { href: "../../", title: "All groups" }, "/"), `${group} `);
    this.tabs = new Map(["overview", ...OF_KIND[hasTables ? "tables" : kind] ?? [], "commands", "ring"].map((view) =>
      [view, el("a", { href: `#${view}` }, TITLES[view], el("span", { class: "badge" }))]));
    byId("views").append(...this.tabs.values());
    byId("views").hidden = false;
    this.overview = new Overview(kind, live, (activity) => this.#count(activity));
    if (kind === "machine")
      this.version = new Version(byId("application"), isAdmin);
    this.contents = new Contents(isAdmin);
    document.querySelector(".card.store").replaceWith(this.contents.element);
    addEventListener("hashchange", () => this.#open());
    this.#open();
  }

  get showsRing() {
    return document.body.dataset.view === "ring";
  }

  show() {
    if (document.body.dataset.view === "overview")
      this.overview.show();
  }

  #open() {
    const asked = location.hash.slice(1);
    const wanted = asked === "failing" ? "effects" : asked;
    const view = this.tabs.has(wanted) ? wanted : "overview";
    document.body.dataset.view = view;
    for (const [name, tab] of this.tabs)
      set(tab, "aria-current", name === view ? "page" : null);
    this.contents.close();
    this.contents.element.hidden = view === "overview" || view === "ring";
    if (!this.contents.element.hidden)
      this.contents.open(asked, TITLES[view]);
  }

  #count({ timers, effects, failingEffects }) {
    if (!this.tabs.has("effects"))
      return;
    const badge = this.tabs.get("effects").lastChild;
    setText(badge, failingEffects > 0 ? `${count(failingEffects)} failing` : effects > 0 ? count(effects) : "");
    set(badge, "class", failingEffects > 0 ? "badge bad" : "badge");
    setText(this.tabs.get("timers").lastChild, timers > 0 ? count(timers) : "");
  }
}
