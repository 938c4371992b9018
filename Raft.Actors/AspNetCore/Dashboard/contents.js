// In an application, this replaces the card of the store: the state, timers and effects of a RaftMachine, or the ids,
// events and snapshots of a journal.

import { byId, count, el, set, setText } from "./dom.js";
import { size } from "./health.js";
import { PagedList, read } from "./list.js";

const LAST_ENTRIES = 8;

const code = (text) => el("code", {}, text ?? "");
const link = (text, onclick) => el("button", { type: "button", class: "link", onclick }, text === "" ? '""' : text);
const time = (text) => text ? `${text.slice(0, 19).replace("T", " ")} UTC` : "";

export class Contents {
  /** @param {{group: string, kind: string, isAdmin: boolean}} description */
  constructor({ group, kind, isAdmin }) {
    document.title = `${group} · Raft`;
    document.body.classList.add("embedded");
    byId("mode").before(el("a", { href: "../../", title: "All groups" }, "/"), `${group} `);
    setText(byId("size-of"), "State");
    this.commands = el("ol", { id: "commands", class: "commands", "aria-label": "The last entries" });
    byId("rows").after(this.commands);
    this.tabs = el("div", { class: "buttons small" });
    this.place = el("div", { class: "place" });
    this.result = el("p", { class: "result", role: "status" });
    const title = { machine: "State machine", journal: "Journal" }[kind] ?? "State";
    const card = el("section", { id: "contents", class: "card contents", "aria-labelledby": "h-contents" },
      el("div", { class: "head" }, el("h2", { id: "h-contents" }, title), this.tabs), this.place, this.result);
    document.querySelector(".card.store").replaceWith(card);
    if (!isAdmin || kind === "other") {
      card.append(el("p", { class: "empty" }, isAdmin ? "The page can show the state only of a RaftMachine and of a journal."
        : "The state and the commands are only for users who may take a backup."));
      return;
    }
    this.list = new PagedList(card);
    if (kind === "journal")
      this.#ids();
    else
      this.#tabs({ State: () => this.#state([]), Timers: () => this.#timers(), Effects: () => this.#effects() });
  }

  /** Lists the last entries of the leader's log, or without one those of any node. */
  showCommands(model) {
    const { log, logFrom } = (model.leader ?? [...model.nodes.values()].find((node) => node.state))?.state ?? { log: [] };
    const lines = log.map((entry, at) => `${count(logFrom + at)}  ${entry.what}`).slice(-LAST_ENTRIES).reverse();
    if (this.listed !== lines.join())
      this.commands.replaceChildren(...lines.map((line) => el("li", {}, code(line))));
    this.listed = lines.join();
  }

  /** Shows a button for each view, and opens the first. */
  #tabs(views) {
    const choose = (name) => {
      for (const button of this.tabs.children)
        set(button, "aria-current", button.textContent === name ? "true" : null);
      setText(this.result, "");
      views[name]();
    };
    this.tabs.replaceChildren(...Object.keys(views).map((name) => el("button", { type: "button", onclick: () => choose(name) }, name)));
    choose(Object.keys(views)[0]);
  }

  #search(label, find) {
    const field = el("input", { spellcheck: "false", autocomplete: "off", required: "", "aria-label": label, placeholder: label });
    const submit = (event) => {
      event.preventDefault();
      find(field.value);
    };
    return el("form", { onsubmit: submit }, field, el("button", {}, "Show"));
  }

  #state(path) {
    const pointer = path.map((step) => `/${step.replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");
    const steps = ["state", ...path].flatMap((step, at) => [at > 0 ? " / " : "", link(step, () => this.#state(path.slice(0, at)))]);
    this.place.replaceChildren(el("nav", { "aria-label": "Path in the state" }, ...steps), this.#search("Key", (key) => this.#state([...path, key])));
    this.list.open({
      url: `v1/state?path=${encodeURIComponent(pointer)}`,
      empty: "It is empty.",
      headings: ["Key", "JSON", "Items"],
      cellsOf: ({ key, json, items, isSingle }) =>
        [!isSingle && (items > 0 || json.endsWith("…")) ? link(key, () => this.#state([...path, key])) : key, code(json), items === null ? "" : count(items)],
    });
  }

  #timers() {
    this.place.replaceChildren();
    this.list.open({
      url: "v1/timers",
      empty: "There are no timers.",
      headings: ["Timer", "Due", "Command"],
      cellsOf: ({ name, dueAt, dueInMs, command }) => [name, dueAt ? time(dueAt) : `in ${span(dueInMs)}`, code(command)],
    });
  }

  #effects() {
    this.place.replaceChildren();
    this.list.open({
      url: "v1/effects",
      empty: "No effect is waiting.",
      headings: ["Effect", "Content", "Attempts", "Last error", ""],
      cellsOf: ({ id, type, json, attempts, running, lastError }) => [
        id, code(`${type} ${json}`), attempts === null ? "" : `${count(attempts)}${running ? ", running" : ""}`,
        el("span", { class: "unhealthy" }, lastError ?? ""),
        el("div", { class: "buttons small" },
          el("button", { type: "button", "aria-label": `Retry ${id} now`, disabled: running ? "" : null, onclick: () => this.#order("POST", id, "/retry", "runs again") }, "Retry now"),
          el("button", { type: "button", class: "danger", "aria-label": `Give up ${id}`, onclick: () => this.#giveUp(id) }, "Give up")),
      ],
    });
  }

  #giveUp(id) {
    if (confirm(`Give up the effect ${id}? It never runs again, and the state machine gets no result. An earlier attempt may have done its work.`))
      this.#order("DELETE", id, "", "is given up");
  }

  async #order(method, id, path, done) {
    const { index, detail } = await read(`v1/effects/${encodeURIComponent(id)}${path}`, { method });
    setText(this.result, index ? `${id} ${done}, by entry ${count(index)}.` : detail);
    set(this.result, "class", `result ${index ? "good" : "bad"}`);
    this.list.load();
  }

  #ids() {
    this.tabs.replaceChildren(el("button", { type: "button", onclick: () => this.#ids() }, "Refresh"));
    this.place.replaceChildren(el("nav", {}, "The largest ids"), this.#search("Persistence id", (id) => this.#id(id)));
    this.list.open({
      url: "v1/journal/ids",
      once: true,
      empty: "The journal is empty.",
      headings: ["Persistence id", "Size", "Events", "Snapshots"],
      cellsOf: ({ id, bytes, events, snapshots }) => [link(id, () => this.#id(id)), size(bytes), count(events), count(snapshots)],
    });
  }

  #id(id) {
    this.place.replaceChildren(el("nav", {}, link("All ids", () => this.#ids()), ` / ${id}`));
    const show = (list) => () => this.list.open({
      url: `v1/journal/${list}?id=${encodeURIComponent(id)}`,
      empty: `This id has no ${list}.`,
      headings: ["Number", "Time", "Size", "Content"],
      cellsOf: ({ sequenceNr, time: at, bytes, manifest, text, base64, tags }) => [
        count(sequenceNr), time(at), size(bytes),
        code([manifest, text ?? (base64 && `Base64: ${base64}`), tags?.length > 0 && `tags: ${tags.join(", ")}`].filter(Boolean).join("\n")),
      ],
    });
    this.#tabs({ Events: show("events"), Snapshots: show("snapshots") });
  }
}

function span(ms) {
  const [unit, name] = [[86_400_000, "days"], [3_600_000, "hours"], [60_000, "min"]].find(([one]) => ms >= 2 * one) ?? [1000, "s"];
  return `${count(Math.round(ms / unit))} ${name}`;
}
