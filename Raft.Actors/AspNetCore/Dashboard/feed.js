// Reads the events of every node. If a node does not answer, it tries again while the page is open.

import { ask, events } from "./access.js";

const RETRY_MS = 1000;
// A node sends an event at least every second.
const SILENT_AFTER_MS = 2600;

export class Feed {
  /**
   * @param {Map<string, string>} origins each node's HTTP address
   * @param {(record: import("./model.js").TapeRecord) => void} take
   * @param {boolean} isShared whether the page's own address has the events of all nodes, as in an application
   */
  constructor(origins, take, isShared) {
    const timers = new Map();
    this.take = (record) => {
      const { node, frame } = record;
      clearTimeout(timers.get(node));
      if (frame)
        timers.set(node, setTimeout(() => take({ t: Date.now(), node, link: "silent" }), SILENT_AFTER_MS));
      take(record);
    };
    if (isShared)
      this.#listenToAll([...origins.keys()]);
    else
      origins.forEach((origin, node) => this.#listen(node, origin));
  }

  // The stream ends regularly, so that the application checks the user again. A hidden page ends it too: over HTTP/1.1,
  // a browser has only six connections for all tabs of the application.
  async #listenToAll(nodes) {
    const changed = () => new Promise((done) => document.addEventListener("visibilitychange", done, { once: true }));
    let reading;
    document.addEventListener("visibilitychange", () => document.hidden && reading?.abort());
    for (;;) {
      while (document.hidden)
        await changed();
      const begun = Date.now();
      reading = new AbortController();
      await this.#read("v1/events", (frame) =>
        this.take({ t: Date.now(), node: frame.node, ...frame.down ? { link: "down" } : { frame } }), reading.signal);
      if (reading.signal.aborted || Date.now() - begun > 5 * RETRY_MS)
        continue;
      for (const node of nodes)
        this.take({ t: Date.now(), node, link: "down" });
      await new Promise((later) => setTimeout(later, RETRY_MS));
    }
  }

  async #listen(node, origin) {
    for (;;) {
      await this.#read(`${origin}/v1/events`, (frame) => this.take({ t: Date.now(), node, frame }));
      this.take({ t: Date.now(), node, link: "down" });
      await new Promise((later) => setTimeout(later, RETRY_MS));
    }
  }

  // An EventSource cannot send a token.
  async #read(url, take, signal) {
    try {
      const answer = await ask(url, { signal });
      if (answer.ok) {
        for await (const data of events(answer.body))
          take(JSON.parse(data));
      }
    } catch {
      // The node has stopped, or did not answer.
    }
  }
}
