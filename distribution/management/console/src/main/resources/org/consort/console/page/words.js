// Texts that describe the state of the group.

const LISTED = 8;
const LEFT_LISTED = 3;
const whole = new Intl.NumberFormat("en-GB", { maximumFractionDigits: 0 });
const time = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });

export const clock = (millis) => time.format(millis);

export const count = (number) => whole.format(number);

export const plural = (number, one, many = one + "s") => `${count(number)} ${number === 1 ? one : many}`;

export function bytes(number) {
  const units = ["B", "KB", "MB", "GB"];
  let unit = 0;
  let value = number;
  for (; value >= 1000 && unit < units.length - 1; unit++) {
    value /= 1000;
  }
  return `${value >= 10 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

export function micros(number) {
  if (number < 1000) {
    return `${number} µs`;
  }
  const millis = number / 1000;
  return millis < 1000 ? `${millis < 10 ? millis.toFixed(1) : Math.round(millis)} ms` : `${(millis / 1000).toFixed(1)} s`;
}

export function since(time, now = Date.now()) {
  const seconds = Math.max(0, Math.round((now - time) / 1000));
  if (seconds < 100) {
    return `${seconds} s`;
  }
  const minutes = Math.round(seconds / 60);
  return minutes < 100 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

export const sentence = (text) => text.slice(0, 1).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");

export function list(names) {
  const shown = names.length > LISTED ? [...names.slice(0, LISTED - 1), `${names.length - LISTED + 1} more`] : names;
  return shown.length < 2 ? shown.join("") : `${shown.slice(0, -1).join(", ")} and ${shown.at(-1)}`;
}

// Shortens the names if any is longer than 'room' characters. Each name keeps the part that distinguishes it from the
// other names: orders-7d9f8b6c5-x2x4q becomes x2x4q.
export function shortNames(names, room) {
  if (names.every((name) => name.length <= room)) {
    return names;
  }
  const parts = names.map((name) => name.split(/([-._])/));
  while (names.length > 1 && parts.every((each) => each.length > 2 && each.at(-1) === parts[0].at(-1))) {
    parts.forEach((each) => each.splice(-2));
  }
  for (let taken = 1; ; taken += 2) {
    const ends = parts.map((each) => each.slice(-taken).join(""));
    if (new Set(ends).size === names.length || parts.every((each) => each.length <= taken)) {
      return ends.map((end) => (end.length > room ? `${end.slice(0, 2)}…${end.slice(-3)}` : end));
    }
  }
}

const REASONS = {
  died: "its process died",
  silent: "it stopped responding",
  ejected: "its state could not be trusted",
  excluded: "the group excluded it",
  rejoined: "it could not continue, and had to rejoin",
  unknown: "this node does not know why",
};

export const reason = (why) => REASONS[why] ?? why;

export const stack = (of) => `${of.protocol} over ${of.transport}`;

export const isDurable = ({ settings }) => settings.storage?.trim().toLowerCase() === "durable";

export const settings = (of) => Object.entries(of.settings).map(([name, value]) => `${name} = ${value}`).join(", ");

// Describes the group's members and its stack.
function shape(group) {
  const members = group.members.length;
  const over = `over ${group.stack.transport}${group.security === "none" ? "" : `, ${group.security}`}`;
  return members === 1 ? `${group.self} is alone, ${over}` : `${plural(members, "member")} ${arrangement(group)}, ${over}`;
}

function arrangement({ members, stack: { protocol } }) {
  if (protocol === "ring") {
    return "in a ring";
  }
  const leader = members.find((member) => member.role === "leader");
  const how = protocol === "quorum" ? "in a quorum" : `with the ${protocol} protocol`;
  return leader ? `${how}${protocol === "quorum" ? "" : ","} led by ${leader.name}` : `${how}, without a leader`;
}

const isLinked = (member) => member.linkTo && member.linkFrom;

export const isAway = (member) => member.suspected || !isLinked(member);

// A member's role, in one word.
export const condition = (member) => (member.suspected ? "suspected" : member.role);

// Returns the text below the headline. The list of problems explains a group that is not active.
export const story = (group, events, now) => (group.state === "ACTIVE" ? `${shape(group)}. ${news(group, events, now)}` : "");

// Names the members that do not respond. Otherwise it describes the last important event, or says that there is none.
function news(group, events, now) {
  const suspects = group.members.filter((member) => member.suspected).map((member) => member.name);
  if (suspects.length > 0) {
    return `${list(suspects)} ${suspects.length === 1 ? "is" : "are"} suspected: no response for too long. The group excludes members that stay silent.`;
  }
  const away = group.members.filter((member) => !isLinked(member)).map((member) => member.name);
  if (away.length > 0) {
    return `There is no link to ${list(away)} at the moment.`;
  }
  const last = events.findLast((event) => now - event.time < 90_000 && event.id > 1 && tells(event));
  if (last) {
    return `${event(last, ` ${since(last.time, now)} ago`)}.`;
  }
  return group.members.length === 1
    ? "Three members can tolerate the loss of a machine."
    : "All members are connected.";
}

const tells = (event) =>
  event.type === "stack" || (event.type === "view" && event.joined.length + Object.keys(event.left).length > 0);

const STATES = {
  ACTIVE: "This node became active in the group",
  BLOCKED: "The group was blocked",
  JOINING: "This node started looking for the group",
  LEFT: "This node left the group",
};

// An entry of the history, as a sentence without a full stop. The time is inserted after the verb: " 12 s ago".
export function event(of, when = "") {
  switch (of.type) {
    case "view": {
      const gone = Object.entries(of.left);
      const left = gone.slice(0, LEFT_LISTED).map(([name, why]) => (why === "left" ? `${name} left gracefully${when}` : `${name} left${when}: ${reason(why)}`));
      const joined = of.joined.length > 0 ? [`${list(of.joined)} joined${when}`] : [];
      const more = gone.length > LEFT_LISTED ? [`${gone.length - LEFT_LISTED} more left`] : [];
      const first = of.members.length === 1 ? "This node was the only member" : `This node found ${list(of.members)}`;
      return [...left, ...more, ...joined].join("; ") || first;
    }
    case "stack":
      return `The group switched to ${stack(of.stack)}${when}`;
    case "suspicion":
      return of.suspected ? `${of.member} was suspected: ${of.why}` : `${of.member} responded again`;
    case "state":
      return STATES[of.state] + (of.why ? `: ${of.why}` : "");
    case "divergence":
      return `State that the group may lack was saved in ${of.file}`;
    default:
      return of.type;
  }
}
