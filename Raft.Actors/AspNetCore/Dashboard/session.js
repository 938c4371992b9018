// The session of the demo's page. A node opens its own one with its first write. At a leader that is cut off, that is
// never committed, so the write would not even reach the log.

import { ask } from "./access.js";

const RETRY_MS = 1000;
// Half of the time after which an idle session expires.
const RENEW_MS = 30 * 60_000;

export class Session {
  /** @param {() => import("./keys.js").Target | undefined} node a node of the majority */
  constructor(node) {
    Object.assign(this, { id: null, sequence: 0 });
    this.#keepOpen(node);
  }

  /** The headers of the next write. */
  headers() {
    return this.id ? { "X-Raft-Session": this.id, "X-Raft-Sequence": ++this.sequence } : {};
  }

  async #keepOpen(node) {
    for (;;) {
      const id = node() && await open(node()).catch(() => null);
      this.id = id ?? null;
      await new Promise((later) => setTimeout(later, id ? RENEW_MS : RETRY_MS));
    }
  }
}

async function open({ origin, timeoutMs }) {
  const answer = await ask(`${origin}/v1/sessions`, { method: "POST", signal: AbortSignal.timeout(timeoutMs) });
  return (await answer.json()).session;
}
