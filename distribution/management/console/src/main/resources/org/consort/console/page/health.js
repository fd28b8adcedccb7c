// Shows the node's health, as /v1/health reports it. The page never decides for itself whether the node is healthy.

import { byId, h, setChildren, setText } from "./dom.js";
import { isAway, plural } from "./words.js";

const STATES = {
  JOINING: (self) => `${self} is looking for its group`,
  LEFT: (self) => `${self} has left the group`,
  BLOCKED: (self) => `The group is blocked at ${self}`,
};

// Returns the node's health in words, and how many more failures the group tolerates, if there is a group.
export function headline({ live, ready, healthy }, group) {
  if (!live) {
    return "This node needs a restart";
  }
  if (STATES[group?.state]) {
    return STATES[group.state](group.self);
  }
  if (!ready || !group) {
    return `This node is ${!ready ? "not ready" : healthy ? "healthy" : "degraded"}`;
  }
  // A member that does not respond is still in the view, but already counts as one of the tolerated failures.
  const spare = group.failureTolerance - group.members.filter(isAway).length;
  if (spare <= 0) {
    return `${healthy ? "Healthy, but" : "Degraded, and"} can't tolerate a failure`;
  }
  return healthy ? `Healthy, and can tolerate ${plural(spare, "failure")}` : `Degraded, but can tolerate ${plural(spare, "more failure")}`;
}

// "bad" if the node can't serve, "doubt" if something needs attention, and "" if all is well.
export const alarm = ({ ready, healthy }) => (!ready ? "bad" : healthy ? "" : "doubt");

export const severity = (problem) => problem.severity.toLowerCase().replace("_", " ");

export function showHeadline(name, text, level) {
  document.title = `${name ?? "Consort"}: ${text}`;
  setText(byId("headline"), text);
  document.body.dataset.alarm = level;
}

// A message may begin with the name of a file, so its first letter is not changed.
export function showProblems(problems) {
  byId("problems").hidden = problems.length === 0;
  setChildren(byId("problems"), problems.map((problem) =>
    h("li", { "data-severity": problem.severity }, h("strong", {}, severity(problem)), h("span", {}, problem.message, h("small", {}, `${problem.code} · ${problem.subject}`)))));
}
