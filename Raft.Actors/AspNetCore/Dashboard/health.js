// What each node says about its store: alarms, size and quota, version and counts.

import { byId, count, el, setText, set } from "./dom.js";
import { read } from "./keys.js";

const POLL_MS = 2000;
const NEARLY_FULL = 0.8;
const FIELDS = ["version", "featureLevel", "clusterFeatureLevel", "keys", "leases", "watchers", "sizeBytes", "quotaBytes",
  "snapshotIndex", "alarm", "alarms"];
const ALARMS = { NOSPACE: "The store is full, and refuses new keys", CORRUPT: "The state differs from that of the others" };

export class Health {
  /**
   * @param {Map<string, string>} origins each node's HTTP address
   * @param {import("./model.js").Model} live says which nodes answer
   * @param {(record: import("./model.js").TapeRecord) => void} take gets a status that has changed
   */
  constructor(origins, live, take) {
    for (const [name, origin] of origins)
      this.#poll(live.nodes.get(name), origin, take);
    byId("details").addEventListener("click", () => byId("health").showModal());
  }

  async #poll(node, origin, take) {
    for (;;) {
      const isOpen = node.link === "open" && !document.hidden;
      const all = isOpen && await read(`${origin}/v1/status`).catch(() => null);
      const status = all && Object.fromEntries(FIELDS.map((field) => [field, all[field]]));
      if (status && JSON.stringify(status) !== JSON.stringify(node.status))
        take({ t: Date.now(), node: node.name, status });
      await new Promise((later) => setTimeout(later, isOpen ? POLL_MS : POLL_MS / 10));
    }
  }

  /** Draws the alarms, the size, and the table of the nodes. */
  show(model) {
    const nodes = [...model.nodes.values()];
    const answering = nodes.filter((node) => node.link === "open" && node.status);
    const [fullest] = answering.map((node) => node.status).filter(hasSize)
      .sort((a, b) => share(b) - share(a));
    setText(byId("fact-size"), fullest ? used(fullest) : "–");
    set(byId("fact-size"), "class", fullest && share(fullest) >= NEARLY_FULL ? "full" : null);
    replace(byId("alarms"), alarmsOf(answering), (text) => el("li", {}, text));
    replace(byId("health-nodes"), nodes.map(cellsOf), (cells) => el("tr", {}, ...cells.map((text) => el("td", {}, text))));
  }
}

/** A node of 0.1.0 reports no version. */
export const versionOf = (status) => status.version ?? "0.1.0 or earlier";

// A state machine need not report its size. The store, which has a number of keys, omits it when it is empty.
const hasSize = (status) => status.quotaBytes > 0 && (status.sizeBytes ?? status.keys) !== undefined;

const share = (status) => (status.sizeBytes ?? 0) / status.quotaBytes;

const used = (status) => `${size(status.sizeBytes ?? 0)} of ${size(status.quotaBytes)}`;

export function size(bytes) {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** unit).toFixed(1))} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}`;
}

/** One line for each alarm, with all nodes that have it. */
function alarmsOf(nodes) {
  const lines = new Map();
  const add = (text, name) => lines.set(text, (lines.get(text) ?? new Set()).add(name));
  for (const { name, status } of nodes) {
    for (const { type, node } of Array.isArray(status.alarms) ? status.alarms : [])
      add(`${type}: ${ALARMS[type] ?? "An alarm is set"}`, node ?? name);
    // The demo shows its slow motion with its own buttons.
    if (status.alarm && !/times slower/.test(status.alarm))
      add(String(status.alarm), name);
  }
  return [...lines].map(([text, names]) => `${text} (${[...names].join(", ")})`);
}

function cellsOf({ name, link, status }) {
  const number = (value) => value === undefined ? "–" : count(value);
  return !status || link !== "open" ? [name, status ? versionOf(status) : "–", ...Array(6).fill("–")] : [
    name, versionOf(status), status.featureLevel === undefined ? "–" : `${status.clusterFeatureLevel ?? "–"} of ${status.featureLevel}`,
    hasSize(status) ? used(status) : "–", number(status.keys), number(status.leases), number(status.watchers),
    status.snapshotIndex ? count(status.snapshotIndex) : "none",
  ];
}

/** Replaces the children only after a change: a screen reader announces each new alarm. */
function replace(element, data, make) {
  const text = JSON.stringify(data);
  if (element.dataset.shown === text)
    return;
  element.dataset.shown = text;
  element.replaceChildren(...data.map(make));
}
