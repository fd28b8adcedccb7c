// The page of one group. Its state is in the URL after '#', so that a link to it can be shared.

import { byId, h, setText, tabs } from "./dom.js";
import { Feed, problem } from "./feed.js";
import { Figure } from "./figure.js";
import { Inventory } from "./inventory.js";
import { Table, consoleOf, linkTo } from "./members.js";
import { Plot } from "./plot.js";
import { History, Log } from "./record.js";
import { Stack } from "./stack.js";
import { alarm, count, headline, micros, story } from "./words.js";

const SAMPLES = 125;
const LINKS = 5;
const GROUPS_MILLIS = 5000;
const asked = () => new URLSearchParams(location.hash.slice(1));

function setParameter(name, value) {
  const now = asked();
  if (value) {
    now.set(name, value);
  } else {
    now.delete(name);
  }
  history.replaceState(undefined, "", `#${now}`);
}

class Page {
  events = [];
  samples = [];
  figure = new Figure(byId("figure"));
  table = new Table(byId("table"));
  stack = new Stack(byId("stack"));
  history = new History(byId("history"));
  log = new Log(byId("log"), (text) => setParameter("find", text));
  throughput = new Plot(byId("throughput"), {
    title: "Throughput",
    about: "Entries that this member delivered, per second",
    read: (sample) => sample.entries,
    write: (value) => `${count(value)}/s`,
  });
  latency = new Plot(byId("latency"), {
    title: "Latency",
    about: "Time for a linearizable read on this member: median and maximum per second",
    read: (sample) => sample.read.medianMicros,
    upper: (sample) => sample.read.maxMicros,
    write: (value, most) => micros(value) + (most === undefined ? "" : ` – ${micros(most)}`),
    floor: 100,
    note: ({ delivery }) => (delivery.p99Micros ? `Messages from this node: median ${micros(delivery.medianMicros)}, p99 ${micros(delivery.p99Micros)}` : ""),
  });

  constructor(group, extensions) {
    this.log.group = group;
    this.log.find.value = asked().get("find") ?? "";
    this.feed = new Feed(group, (pulse) => this.show(pulse), (text) => this.trouble(text));
    this.inventory = new Inventory(byId("inventory"), group, extensions.flatMap(({ lists }) => lists), asked(), setParameter);
    this.tabs();
    for (const { name } of extensions.filter(({ consoleScript }) => consoleScript)) {
      import(`./extension-${name}.js`).then((script) => script.default(document.querySelector("main"), group));
    }
  }

  show({ before, rates, group, events }) {
    // After a gap, the stream starts again with the complete state.
    this.samples = [...(before ?? this.samples), rates].slice(-SAMPLES);
    this.events = before ? events : [...this.events, ...events];
    this.group = { ...group, rate: rates.entries };
    document.title = `${group.name}: ${headline(group)}`;
    setText(byId("headline"), headline(group));
    setText(byId("story"), story(group, this.events, rates.time));
    document.body.dataset.alarm = alarm(group);
    this.figure.show(this.group, events);
    this.stack.show(this.group, this.events);
    this.history.show(this.events);
    this.throughput.show(this.samples, this.events);
    this.latency.show(this.samples, this.events);
    this.table.show(group);
    setText(byId("foot"), `As seen by ${group.self}. View ${group.view?.number ?? 0} began at entry ${count(group.view?.index ?? 0)}; epoch ${group.epoch}.`);
  }

  trouble(text) {
    if (text !== this.told) {
      this.told = text;
      const others = (this.group?.members ?? []).filter((member) => !member.self && !member.suspected);
      const links = others.map((member) => [member, consoleOf(member, this.group)]).filter(([, address]) => address).slice(0, LINKS);
      byId("trouble").replaceChildren(text, links.length > 0 ? h("p", {}, "Other consoles: ", ...links.map((link) => linkTo(...link))) : "");
    }
    byId("trouble").hidden = !text;
    document.body.classList.toggle("stale", Boolean(text));
    setText(byId("line"), text ? "not connected" : "connected");
    if (text) {
      document.title = `${this.feed.group}: not connected`;
      // The next sample from the node replaces both the headline and the alarm.
      setText(byId("headline"), "The state of the group is unknown");
      document.body.dataset.alarm = "doubt";
    }
  }

  tabs() {
    tabs(byId("tabs"), byId(asked().get("show") === "log" ? "tab-log" : "tab-history"), (tab) => {
      for (const each of byId("tabs").children) {
        byId(each.getAttribute("aria-controls")).hidden = each !== tab;
      }
      setParameter("show", tab.id === "tab-log" ? "log" : "");
      if (tab.id === "tab-log") {
        this.log.load();
      }
    });
  }
}

// Returns the browser's local storage, or an empty object if the browser forbids storage and throws an exception.
function memory() {
  try {
    return localStorage;
  } catch {
    return {};
  }
}

function theme() {
  const choice = byId("theme");
  const kept = memory();
  const apply = () => (document.documentElement.dataset.theme = choice.value);
  choice.value = kept.theme ?? "";
  choice.onchange = () => {
    kept.theme = choice.value;
    apply();
  };
  apply();
}

// Loads the list of the node's "groups" or "extensions".
async function load(what) {
  let items = [];
  const why = await problem(async () => {
    const answer = await fetch(`/v1/${what}`);
    items = answer.ok ? (await answer.clone().json())[what] : [];
    return answer;
  });
  return { [what]: items, why };
}

// Shows links to the groups of this node. A link also shows the group's state if that state is abnormal.
function choice(groups, chosen) {
  const links = groups.map(({ name, state, why }) => {
    const trouble = state === "ACTIVE" ? (why ? "warning" : "") : state.toLowerCase();
    return h("a", { href: `#group=${encodeURIComponent(name)}`, "aria-current": name === chosen ? "page" : undefined }, name, trouble ? h("small", {}, ` ${trouble}`) : "");
  });
  const text = (elements) => elements.map((each) => each.textContent).join();
  // Replaces the links only if they have changed, because a link that is replaced loses the focus.
  if (text(links) !== text([...byId("groups").children])) {
    byId("groups").replaceChildren(...links);
  }
}

async function begin() {
  theme();
  const answers = await Promise.all([load("groups"), load("extensions")]);
  const [{ groups }, { extensions }] = answers;
  const why = answers.find((answer) => answer.why)?.why;
  if (why || groups.length === 0) {
    byId("trouble").hidden = false;
    setText(byId("trouble"), why || "This node is not in any group. ‘consort status’ shows why. Groups are configured in etc/org.consort.group-NAME.cfg.");
    setTimeout(begin, 2000);
    return;
  }
  byId("trouble").hidden = true;
  const names = groups.map((group) => group.name);
  const chosen = names.includes(asked().get("group")) ? asked().get("group") : names[0];
  choice(groups, chosen);
  setInterval(async () => {
    const now = await load("groups");
    if (now.groups.length > 0) {
      choice(now.groups, chosen);
    }
  }, GROUPS_MILLIS);
  new Page(chosen, extensions);
  addEventListener("hashchange", () => (asked().get("group") ?? chosen) !== chosen && location.reload());
}

begin();
