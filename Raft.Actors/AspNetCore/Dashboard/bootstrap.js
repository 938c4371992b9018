// The button that bootstraps a new cluster. It checks first, and shows each host's folder before it asks.

import { el, setText } from "./dom.js";
import { read } from "./list.js";

// The request covers all groups, so its route is beside the dashboard's files, also on the page of one group.
const ROUTE = new URL("../v1/bootstrap", import.meta.url);

const button = el("button", { type: "button", onclick: order }, "Bootstrap a new cluster…");
const outcome = el("p", { class: "result", role: "status" });
const offer = el("div", { id: "bootstrap" }, button, outcome);

/** Shows the button at the end of the first place that has a problem which it cures. */
export function offerBootstrap(place, problems) {
  const isCure = problems.some((problem) => problem.command === "raft bootstrap");
  if (isCure && !offer.isConnected)
    place.append(offer);
  else if (!isCure && offer.parentNode === place)
    offer.remove();
}

async function order() {
  button.disabled = true;
  setText(outcome, "Asking all members…");
  const plan = await read(`${ROUTE}?dryRun=true`, { method: "POST" });
  const answer = plan.groups && confirm(question(plan)) ? await read(ROUTE, { method: "POST" }) : plan;
  setText(outcome, answer.detail ?? "");
  button.disabled = false;
}

const question = ({ groups, hosts }) => [
  `Bootstrap ${groups.join(", ")} without any data? If this cluster has ever had data, cancel and check these folders:`,
  ...hosts.map((host) => `${host.node}: ${host.folders.join(", ")}`),
].join("\n");
