// Stores the page in the browser, so that a reload works when the node that served it is down.

const DESCRIPTION = `raft-dashboard${location.pathname === "/" ? "" : location.pathname}`;
const OTHERS = `${DESCRIPTION}-others`;
const DESCRIPTION_MS = 5000;

/**
 * Registers the worker and loads every file once through it. Browsers have workers only on HTTPS and on this machine.
 */
export async function keepPage() {
  const workers = navigator.serviceWorker;
  if (!workers)
    return;
  try {
    await workers.register("/dashboard/worker.js", { scope: "/" });
    if (!workers.controller)
      await new Promise((ready) => workers.addEventListener("controllerchange", ready, { once: true }));
    const files = performance.getEntriesByType("resource").map((file) => file.name)
      .filter((name) => name.startsWith(`${location.origin}/dashboard/`));
    await Promise.all(["/", ...files].map((file) => fetch(file)));
  } catch {
    // The page works without the worker; only a reload needs the node.
  }
}

/** The addresses of the other nodes, as any tab has seen them last. */
export const otherNodes = () => JSON.parse(localStorage.getItem(OTHERS) ?? "[]");

/**
 * The node's description of its cluster; if the node is down or paused, the last one in this tab.
 * @param {(limitMs?: number) => Promise<Response>} load
 */
export async function describe(load) {
  try {
    // Without other nodes, it is better to wait.
    const answer = await load(otherNodes().length > 0 ? DESCRIPTION_MS : undefined);
    const text = await answer.text();
    if (!answer.ok)
      throw new Error(text.startsWith("{") ? JSON.parse(text).detail : `The application answers with ${answer.status}.`);
    const description = JSON.parse(text);
    sessionStorage.setItem(DESCRIPTION, text);
    // Only the addresses outlive the tab: the rest has the demo's token.
    const others = Object.entries(description.nodes).filter(([name, address]) => address && name !== description.node);
    localStorage.setItem(OTHERS, JSON.stringify(others.map(([, address]) => address)));
    return description;
  } catch (error) {
    const known = sessionStorage.getItem(DESCRIPTION);
    if (known)
      return JSON.parse(known);
    throw error;
  }
}
