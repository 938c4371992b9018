// Explains the current state in one or two sentences, for users who are new to Raft.

const RECENT_MS = 4000;
const LIST = new Intl.ListFormat("en");

/**
 * @param {import("./model.js").Model} model
 * @param {Map<string, string> | null} origins the nodes' addresses; null in an application, whose process asks the others
 */
export function story(model, origins) {
  const { faults } = model;
  const all = [...model.nodes.values()];
  if (all.every((node) => node.link !== "open"))
    return all.every((node) => node.link === "connecting") ? "Connecting to the nodes…" : "No node responds.";
  const nodes = model.voters;
  const connected = largestGroup(nodes, faults);
  const missing = reasons(nodes, connected, faults);
  // In a demo the page knows which processes run.
  const witness = faults || !origins ? null : model.witness;
  if (witness)
    return unreached(nodes, witness, origins);
  if (connected.length < model.majority) {
    return `${missing} ${connected.length} of ${nodes.length} nodes ${connected.length === 1 ? "is" : "are"} not a majority: `
      + "no leader can be elected, and no write can be committed.";
  }
  return election(model, connected) ?? minorityLeader(nodes, connected) ?? noLeader(connected, missing)
    ?? replication(model, nodes, missing, connected.length, origins);
}

/** A browser asks about a certificate only when the user opens the address. */
function unreached(nodes, witness, origins) {
  const out = nodes.filter((node) => node.link !== "open").map((node) => node.name);
  const addresses = LIST.format(out.map((name) => origins.get(name)));
  const { leader, term } = witness.state;
  return `${leader} leads term ${term}, says ${witness.name}. This browser cannot reach ${LIST.format(out)}: open ${addresses} in it, `
    + "and accept the certificate if it asks.";
}

/** The largest group of nodes that can reach each other. */
export function largestGroup(nodes, faults) {
  const groups = new Map();
  for (const node of nodes) {
    if (node.link !== "open" || faults?.paused.has(node.name))
      continue;
    const group = faults?.isolated.has(node.name) ? node.name : faults?.side.has(node.name) ?? false;
    groups.set(group, [...groups.get(group) ?? [], node]);
  }
  return [...groups.values()].sort((a, b) => b.length - a.length)[0] ?? [];
}

function reasons(nodes, connected, faults) {
  const why = (node) => faults?.paused.has(node.name) ? "paused" : node.link === "connecting" ? "connecting" : node.link !== "open" ? "down" : "cut off";
  const missing = Map.groupBy(nodes.filter((node) => !connected.includes(node)), why);
  return [...missing].map(([reason, some]) =>
    `${LIST.format(some.map((node) => node.name))} ${some.length === 1 ? "is" : "are"} ${reason}.`).join(" ");
}

function election(model, connected) {
  const { leader } = model;
  const candidates = connected.filter((node) => node.state?.role === "candidate" && !(connected.includes(leader) && leader.state.term >= node.state.term));
  const [first] = candidates;
  if (!first)
    return null;
  const rivals = candidates.filter((node) => !node.state.canvassing && node.state.term === first.state.term);
  if (rivals.length > 1) {
    return `Split vote: ${LIST.format(rivals.map((node) => node.name))} are candidates in term ${first.state.term}, and each node votes once per term. `
      + "If none gets a majority, the next election starts after a random time.";
  }
  const why = first.reason ? `, because ${first.reason}` : "";
  return first.state.canvassing
    ? `${first.name} has started a pre-vote${why}. It asks the others: would a majority vote for it?`
    : `${first.name} is a candidate in term ${first.state.term}${why}. It voted for itself and needs ${model.majority} votes. Each node votes once per term.`;
}

/** An isolated leader stays the leader until CheckQuorum makes it step down. */
function minorityLeader(nodes, connected) {
  const old = nodes.find((node) => node.link === "open" && node.state?.role === "leader" && !connected.includes(node));
  const next = connected.find((node) => node.state?.role === "leader");
  if (!old)
    return null;
  return next
    ? `Two leaders: ${next.name} leads term ${next.state.term} with a majority. ${old.name} still leads term ${old.state.term}, but can commit nothing and steps down soon.`
    : `${old.name} leads term ${old.state.term} but is cut off, so it can commit nothing. The others elect a new leader when an election timer expires.`;
}

function noLeader(connected, missing) {
  return connected.some((node) => node.state?.role === "leader") ? null
    : `${missing} No leader. Each arc is an election timer. The first follower whose timer expires asks the others for their votes.`.trim();
}

function replication(model, nodes, missing, majority, origins) {
  const { leader } = model;
  const leads = `${leader.name} leads term ${leader.state.term}.`;
  if (model.nodes.size === 1)
    return origins ? `${leads} This dashboard shows one node: set raft.host.dashboard.nodes to show the others.` : leads;
  const behind = nodes.find((node) => node !== leader && node.link === "open" && node.state && leader.state.last - node.state.last > 2);
  // In an application the states of the members are read at different times.
  if (behind && !missing && origins)
    return `${leads} ${behind.name} lacks ${leader.state.last - behind.state.last} entries and catches up.`;
  if (leader.state.last > leader.state.commit)
    return `${leader.name} sends new entries to its followers. They are committed when ${model.majority} of ${nodes.length} nodes have them on disk. ${missing}`.trim();
  const back = nodes.find((node) => node.backAt && model.now - node.backAt < RECENT_MS * model.slow
    && (node === leader || node.state?.leader === leader.name));
  if (back && !missing)
    return `${back.name} runs again. ${back === leader ? leads : `It follows ${leader.name} and has the whole log.`}`;
  return missing
    ? `${leads} ${missing} ${majority} of ${nodes.length} nodes are a majority, so the cluster still commits writes.`
    : `${leads} Each heartbeat resets the followers' election timers, the arcs. If one expires, an election starts.`;
}
