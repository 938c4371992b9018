// What the group of an application holds: the state, timers, effects and failures of a RaftMachine, the ids, events and
// snapshots of a journal, and the commands in its log.

import { brief, byId, code, count, el, link, set, setText, within, size } from "./dom.js";
import { Effects } from "./effects.js";
import { PagedList, read } from "./list.js";
import { Tables } from "./tables.js";

const COMMAND_LENGTH = 400;
const DEEPEST_INDENT = 20;

const FAILED = { timer: "the timer's command", givenUp: "the effect", result: "the effect's result" };

const time = (text) => text ? `${text.slice(0, 19).replace("T", " ")} UTC` : "";

export class Contents {
  /** @param {boolean} isAdmin whether the user may see data */
  constructor(isAdmin) {
    this.title = el("h2", { id: "h-contents" });
    this.tabs = el("div", { class: "buttons small" });
    this.place = el("div", { class: "place" });
    this.result = el("div", { class: "result", role: "status" });
    this.element = el("section", { id: "contents", class: "card contents", "aria-labelledby": "h-contents" },
      el("div", { class: "head" }, this.title, this.tabs), this.place, this.result);
    this.isAdmin = isAdmin;
    this.list = new PagedList(this.element);
  }

  /** Shows a view by the name in the page's address. */
  open(view, title) {
    setText(this.title, title);
    for (const part of [this.tabs, this.place, this.result])
      part.replaceChildren();
    this.list.element.hidden = !this.isAdmin && view !== "tables";
    if (this.list.element.hidden)
      return this.place.append(el("p", { class: "empty" }, "The state and the commands are only for users who may take a backup."));
    ({
      effects: () => new Effects(this, false), failing: () => new Effects(this, true), timers: () => this.#timers(),
      failures: () => this.#failures(), state: () => this.#state([]), journal: () => this.#ids(), commands: () => this.#commands(),
      tables: () => new Tables(this),
    })[view]();
  }

  close() {
    this.list.close();
  }

  /** Shows a text in a dialog, with its JSON indented. */
  showText(title, text) {
    setText(byId("h-entry"), title);
    setText(byId("entry-text"), indented(text));
    byId("entry").showModal();
  }

  async #showEntry(index) {
    const { text, detail } = await read(`v1/commands/${index}`);
    this.showText(`Entry ${count(index)}`, text ?? detail);
  }

  /** Shows a button for each view, and opens the first. */
  #tabs(views) {
    const choose = (name) => {
      for (const button of this.tabs.children)
        set(button, "aria-current", button.textContent === name ? "true" : null);
      views[name]();
    };
    this.tabs.replaceChildren(...Object.keys(views).map((name) => el("button", { type: "button", onclick: () => choose(name) }, name)));
    choose(Object.keys(views)[0]);
  }

  search(label, find) {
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
    this.place.replaceChildren(el("nav", { "aria-label": "Path in the state" }, ...steps), this.search("Key", (key) => this.#state([...path, key])));
    this.list.open({
      url: `v1/state?path=${encodeURIComponent(pointer)}`,
      empty: "It is empty.",
      headings: ["Key", "Value", "Items"],
      cellsOf: ({ key, json, preview, items, isSingle }) =>
        [!isSingle && (items > 0 || json.endsWith("…")) ? link(key, () => this.#state([...path, key])) : key, code(preview ?? json), items === null ? "" : count(items)],
    });
  }

  #timers() {
    this.list.open({
      url: "v1/timers",
      empty: "There are no timers.",
      headings: ["Timer", "Due", "Command"],
      cellsOf: ({ name, dueAt, dueInMs, command }) => [name, dueAt ? time(dueAt) : dueInMs > 0 ? within(dueInMs) : "now", code(command)],
    });
  }

  #failures() {
    // Only what the user has seen, and what is older.
    let latest;
    const dismiss = async () => {
      const { dismissed, detail } = await read(`v1/failures?upTo=${latest}`, { method: "DELETE" });
      setText(this.result, detail ?? `${count(dismissed)} dismissed. The state has not changed.`);
      this.list.load();
    };
    const button = el("button", { type: "button", disabled: "", onclick: dismiss }, "Dismiss");
    this.tabs.replaceChildren(button);
    this.list.open({
      url: "v1/failures",
      empty: "No timer or effect has failed without a handler.",
      headings: ["Timer or effect", "What has failed", "Reason", "Entry"],
      cellsOf: ({ index, kind, name, type, reason }) => [name, `${FAILED[kind]} ${type}`, code(reason), count(index)],
      shown: ({ items }) => button.disabled = (latest = items?.[0]?.index) === undefined,
    });
  }

  #commands() {
    // The rows would move while the user reads them.
    this.tabs.replaceChildren(el("button", { type: "button", onclick: () => this.#commands() }, "Refresh"));
    this.list.open({
      url: "v1/commands",
      once: true,
      empty: "The log is empty.",
      headings: ["Entry", "Term", "Command"],
      cellsOf: ({ index, term, committed, text }) =>
        [link(count(index), () => this.#showEntry(index)), `${count(term)}${committed ? "" : ", not committed"}`, code(brief(text, COMMAND_LENGTH))],
    });
  }

  #ids() {
    this.tabs.replaceChildren(el("button", { type: "button", onclick: () => this.#ids() }, "Refresh"));
    this.place.replaceChildren(el("nav", {}, "The largest ids"), this.search("Persistence id", (id) => this.#id(id)));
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

/** Puts each member of the JSON in a text on a line of its own. JSON.parse would round large numbers. */
function indented(text) {
  const start = text.indexOf('{"');
  if (start < 0 || !text.endsWith("}"))
    return text;
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.max(0, Math.min(depth, DEEPEST_INDENT)))}`;
  return text.slice(0, start) + text.slice(start).replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[{}[\],:]/g, (token) => {
    if (token.length > 1)
      return token;
    depth += "{[".includes(token) - "}]".includes(token);
    return token === ":" ? ": " : "}]".includes(token) ? line() + token : token + line();
  });
}
