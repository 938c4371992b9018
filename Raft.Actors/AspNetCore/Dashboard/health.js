// What each node says about its store: problems, size and quota, version and counts.

import { offerBootstrap } from "./bootstrap.js";
import { byId, count, el, replace, setText, set, size } from "./dom.js";
import { read } from "./keys.js";
import { problemItem } from "./problems.js";

const POLL_MS = 2000;
const FIELDS = ["version", "featureLevel", "clusterFeatureLevel", "keys", "leases", "watchers", "sizeBytes", "quotaBytes",
  "snapshotIndex"];

export class Health {
  /**
   * @param {Map<string, string>} origins each node's HTTP address
   * @param {import("./model.js").Model} live says which nodes answer
   * @param {(record: import("./model.js").TapeRecord) => void} take gets a status that has changed
   * @param {string} self the node that served the page
   * @param {boolean} isDemo the demo causes problems on purpose and tells their story, so it lists them only on request
   */
  constructor(origins, live, take, self, isDemo) {
    this.self = self;
    this.isDemo = isDemo;
    byId("problem-area").hidden = isDemo;
    byId("problem-count").addEventListener("click", () => {
      byId("problem-area").hidden = !byId("problem-area").hidden;
      set(byId("problem-count"), "aria-expanded", !byId("problem-area").hidden);
    });
    for (const [name, origin] of origins)
      this.#poll(live, live.nodes.get(name), origin, take);
    byId("details").addEventListener("click", () => byId("health").showModal());
  }

  /** One node is asked for the problems of the whole cluster: that of the page, as long as it answers. */
  #reporter(model) {
    const open = [...model.nodes.values()].filter((node) => node.link === "open");
    return open.find((node) => node.name === this.self) ?? open[0];
  }

  async #poll(live, node, origin, take) {
    for (;;) {
      const isOpen = node.link === "open" && !document.hidden;
      const reports = node === this.#reporter(live);
      const all = isOpen && await read(`${origin}/v1/status${reports ? "?problems=group" : ""}`).catch(() => null);
      const status = all && Object.fromEntries([...FIELDS, ...reports ? ["problems"] : []].map((field) => [field, all[field]]));
      if (status && JSON.stringify(status) !== JSON.stringify(node.status))
        take({ t: Date.now(), node: node.name, status });
      await new Promise((later) => setTimeout(later, isOpen ? POLL_MS : POLL_MS / 10));
    }
  }

  /** Draws the problems, the size, and the table of the nodes. */
  show(model) {
    const nodes = [...model.nodes.values()];
    const answering = nodes.filter((node) => node.link === "open" && node.status);
    const [fullest] = answering.map((node) => node.status).filter(hasSize)
      .sort((a, b) => share(b) - share(a));
    setText(byId("fact-size"), fullest ? used(fullest) : "–");
    const problems = answering.map((node) => node.status.problems).find(Array.isArray) ?? [];
    replace(byId("problems"), problems, (problem) => problemItem(problem));
    offerBootstrap(byId("problem-area"), problems);
    setText(byId("problem-count"), `${problems.length} ${problems.length === 1 ? "problem" : "problems"}`);
    byId("problem-count").hidden = !this.isDemo || problems.length === 0;
    replace(byId("health-nodes"), nodes.map(cellsOf), (cells) => el("tr", {}, ...cells.map((text) => el("td", {}, text))));
  }
}

// The store omits its size when it is empty.
const hasSize = (status) => status.quotaBytes > 0 && (status.sizeBytes ?? status.keys) !== undefined;

const share = (status) => (status.sizeBytes ?? 0) / status.quotaBytes;

const used = (status) => `${size(status.sizeBytes ?? 0)} of ${size(status.quotaBytes)}`;

function cellsOf({ name, link, status }) {
  const number = (value) => value === undefined ? "–" : count(value);
  return !status || link !== "open" ? [name, status?.version ?? "–", ...Array(6).fill("–")] : [
    name, status.version, status.featureLevel === undefined ? "–" : `${status.clusterFeatureLevel ?? "–"} of ${status.featureLevel}`,
    hasSize(status) ? used(status) : "–", number(status.keys), number(status.leases), number(status.watchers),
    status.snapshotIndex ? count(status.snapshotIndex) : "none",
  ];
}
