// The pending effects of a RaftMachine, and an operator's orders for the selected ones.

import { code, count, el, link, setText, within } from "./dom.js";
import { read } from "./list.js";

const IDS_PER_REQUEST = 200;
const MOST_REASONS = 5;

const effects = (number) => `${count(number)} ${number === 1 ? "effect" : "effects"}`;

export class Effects {
  /**
   * @param {import("./contents.js").Contents} card has the list, and the places above it
   * @param {boolean} onlyFailing whether to list only the effects whose last attempt has failed
   */
  constructor(card, onlyFailing) {
    this.card = card;
    this.url = `v1/effects?failing=${onlyFailing}`;
    this.selected = new Set();
    this.ids = [];
    const filter = (text, view, isOn) =>
      el("button", { type: "button", "aria-current": isOn ? "true" : null, onclick: () => location.hash = view }, text);
    card.tabs.append(filter("All", "effects", !onlyFailing), filter("Failing", "failing", onlyFailing));
    this.retry = el("button", { type: "button", onclick: () => this.#order("retry", "Retried") }, "Retry now");
    this.giveUp = el("button", { type: "button", class: "danger", onclick: () => this.#giveUp() }, "Abandon");
    this.note = el("span", { class: "key" });
    this.all = link("Select all", () => this.#selectAll());
    this.onPage = el("input", { type: "checkbox", "aria-label": "Select this page", onchange: () => this.#select(this.ids, this.onPage.checked) });
    card.place.append(el("div", { class: "effects-bar" }, el("div", { class: "buttons small" }, this.retry, this.giveUp), this.note, this.all));
    this.#update();
    card.list.open({
      url: this.url,
      empty: onlyFailing ? "No effect is failing." : "No effect is waiting.",
      headings: [this.onPage, "Effect", "Content", "Attempts", "Next attempt", "Last error"],
      cellsOf: ({ id, type, json, attempts, running, nextAttemptInMs, lastError }) => [
        el("input", { type: "checkbox", value: id, "aria-label": `Select ${id}`, onchange: (event) => this.#select([id], event.target.checked) }),
        id, code(`${type} ${json}`), attempts === null ? "" : count(attempts),
        running ? "running" : nextAttemptInMs === null ? "" : nextAttemptInMs > 0 ? within(nextAttemptInMs) : "queued",
        lastError ? el("span", { class: "unhealthy" }, lastError) : "",
      ],
      shown: ({ items, total }) => {
        this.ids = items?.map((item) => item.id) ?? [];
        this.total = total;
        // The list is whole, so a selected effect that is not in it has ended.
        if (total === this.ids.length)
          this.selected = new Set(this.ids.filter((id) => this.selected.has(id)));
        this.#update();
      },
    });
  }

  #select(ids, isOn) {
    for (const id of ids)
      this.selected[isOn ? "add" : "delete"](id);
    this.#update();
  }

  /** Selects the effects of all pages. An order then names them, and so cannot hit one that came later. */
  async #selectAll() {
    if (this.selected.size >= this.total)
      return this.#select([...this.selected], false);
    await this.#whileBusy(async () => {
      for (let from = 0; from !== null;) {
        const { items, next, detail } = await read(`${this.url}&from=${from}&count=1000`);
        if (!items)
          return this.card.result.replaceChildren(el("p", { class: "bad" }, detail));
        this.#select(items.map((item) => item.id), true);
        from = next;
      }
    });
  }

  #giveUp() {
    const what = this.selected.size === 1 ? `the effect ${[...this.selected][0]}` : effects(this.selected.size);
    if (confirm(`Abandon ${what}? An abandoned effect never runs again, but an earlier attempt may have done its work.`))
      this.#order("give-up", "Abandoned");
  }

  /** Orders the selected effects in parts, and reports each outcome. It stops at a part that is refused as a whole. */
  async #order(order, done) {
    const [ids, failures] = [[...this.selected], []];
    let succeeded = 0;
    await this.#whileBusy(async () => {
      for (let from = 0; from < ids.length; from += IDS_PER_REQUEST) {
        const part = ids.slice(from, from + IDS_PER_REQUEST);
        const { items, detail } = await read(`v1/effects/${order}`,
          { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ ids: part }) });
        if (!items)
          return failures.unshift(`No result for ${effects(ids.length - from)}. ${detail}`);
        succeeded += items.filter((item) => item.index).length;
        failures.push(...items.filter((item) => !item.index).map((item) => `${item.id}: ${item.detail}`));
        this.#select(items.filter((item) => item.index || item.status === 404).map((item) => item.id), false);
      }
    });
    const more = failures.length - MOST_REASONS;
    this.card.result.replaceChildren(
      el("p", { class: succeeded > 0 ? "good" : "bad" }, `${done}: ${count(succeeded)} of ${effects(ids.length)}.`),
      ...[...failures.slice(0, MOST_REASONS), ...more > 0 ? [`And ${count(more)} more.`] : []].map((text) => el("p", { class: "bad" }, text)));
    this.card.list.load();
  }

  async #whileBusy(work) {
    this.isBusy = true;
    this.#update();
    await work();
    this.isBusy = false;
    this.#update();
  }

  #update() {
    // The user has opened another view.
    if (!this.note.isConnected)
      return;
    for (const box of this.card.element.querySelectorAll("tbody input"))
      box.checked = this.selected.has(box.value);
    this.onPage.checked = this.ids.length > 0 && this.ids.every((id) => this.selected.has(id));
    this.retry.disabled = this.giveUp.disabled = this.isBusy || this.selected.size === 0;
    this.all.disabled = this.isBusy;
    this.all.hidden = !this.total;
    setText(this.all, this.selected.size >= this.total ? "Select none" : `Select all ${count(this.total)}`);
    setText(this.note, `${count(this.selected.size)} selected`);
  }
}
