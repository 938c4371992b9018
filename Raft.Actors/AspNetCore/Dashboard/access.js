// Sends requests to the nodes, with the user's token if they need one. The token is stored in this tab until it is
// closed.

import { byId, setText } from "./dom.js";

const KEPT = "raft-token";
const SHORTEST_LOGIN_MS = 5000;

let token = sessionStorage.getItem(KEPT);
let wasAdmitted = false;

/** fetch, with the token if there is one. */
export async function ask(url, options = {}) {
  const headers = { ...options.headers, ...token && { Authorization: `Bearer ${token}` } };
  // Behind a proxy that drops the port from Host, the server cannot otherwise tell its own page from another one.
  const isOwn = new URL(url, location.href).origin === location.origin;
  if (options.method && isOwn)
    headers["X-Raft-Page"] = "1";
  const answer = await fetch(url, { ...options, headers, redirect: "manual" });
  // When the user's cookie has expired, an application redirects to its login, or answers 401 if it also takes tokens.
  // Only the page itself can follow it there.
  const isSignedOut = answer.type === "opaqueredirect" || (answer.status === 401 && wasAdmitted && !token && isOwn && !options.method);
  if (isSignedOut && performance.now() > SHORTEST_LOGIN_MS)
    location.reload();
  wasAdmitted ||= answer.ok;
  return answer;
}

/**
 * The same for the page's first request. While the token does not have the right to read, it asks the user for another
 * one.
 */
export async function askWithToken(url, limitMs) {
  for (let why = "";;) {
    const answer = await ask(url, { signal: limitMs && AbortSignal.timeout(limitMs) });
    if (answer.status !== 401 && answer.status !== 403)
      return answer;
    why = token ? await answer.json().then(({ detail }) => detail, () => "The token was refused.") : why;
    await signIn(why);
  }
}

/** Reads server-sent events: yields the data of each event until the stream ends. */
export async function* events(body) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  for (let text = "";;) {
    const { value, done } = await reader.read();
    if (done)
      return;
    const parts = (text + value).split("\n\n");
    text = parts.pop();
    for (const part of parts) {
      const data = part.split("\n").filter((line) => line.startsWith("data: ")).map((line) => line.slice(6));
      if (data.length > 0)
        yield data.join("\n");
    }
  }
}

function signIn(why) {
  const [dialog, form] = [byId("sign-in"), byId("sign-in-form")];
  setText(byId("sign-in-why"), why);
  dialog.showModal();
  return new Promise((signedIn) => {
    // Without a token the page has no data, so a closed dialog opens again.
    dialog.addEventListener("close", signedIn, { once: true });
    form.onsubmit = (event) => {
      event.preventDefault();
      token = byId("token").value.trim();
      sessionStorage.setItem(KEPT, token);
      byId("token").value = "";
      dialog.close();
    };
  });
}

/** A button that deletes the token, before another person uses this machine. */
export function showTokenButton() {
  const button = byId("forget");
  button.hidden = !token;
  button.onclick = () => {
    sessionStorage.removeItem(KEPT);
    location.reload();
  };
}
