// Stores the page in the browser, so that a reload works when the node that served it is down.

const DESCRIPTION = `raft-dashboard${location.pathname === "/" ? "" : location.pathname}`;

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

/** The node's description of its cluster; if the node is down, the last one in this tab. */
export async function describe(load) {
  try {
    const answer = await load();
    const text = await answer.text();
    if (!answer.ok)
      throw new Error(text.startsWith("{") ? JSON.parse(text).detail : `The application answers with ${answer.status}.`);
    sessionStorage.setItem(DESCRIPTION, text);
    return JSON.parse(text);
  } catch (error) {
    const known = sessionStorage.getItem(DESCRIPTION);
    if (known)
      return JSON.parse(known);
    throw error;
  }
}
