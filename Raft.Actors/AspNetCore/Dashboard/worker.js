// Stores the page's files, so that a reload works when the node that served them is down. The page then uses the other
// nodes.

const KEPT = "raft-page";
// A paused node accepts a connection, and never answers.
const PAGE_MS = 3000;

// Whether the latest page was the stored one. Its files must then be the stored ones too.
let isStored = false;

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));

self.addEventListener("fetch", (event) => {
  const { pathname, origin } = new URL(event.request.url);
  if (event.request.method === "GET" && origin === location.origin && (pathname === "/" || pathname.startsWith("/dashboard/")))
    event.respondWith(load(event.request));
});

/**
 * Loads a file from the node, so that a newer version is used at once. If the node does not answer, it returns the
 * stored file.
 */
async function load(request) {
  const kept = await caches.open(KEPT);
  const known = await kept.match(request);
  const loaded = async () => {
    const answer = await fetch(request);
    if (answer.ok)
      await kept.put(request, answer.clone());
    return answer;
  };
  if (!known)
    return loaded();
  if (request.mode !== "navigate")
    return isStored ? known : loaded().catch(() => known);
  const page = await Promise.race([loaded().catch(() => known), new Promise((late) => setTimeout(late, PAGE_MS, known))]);
  isStored = page === known;
  return page;
}
