// The console: the health of this node, and the cards of the group that the URL selects.

import { go, note, selection } from "./address.js";
import { byId, h, selectTab, setChildren, setText, tabs } from "./dom.js";
import { Feed, Trouble } from "./feed.js";
import { Figure } from "./figure.js";
import { alarm, headline, severity, showHeadline, showProblems } from "./health.js";
import { Inventory } from "./inventory.js";
import { Table, consoleOf, linkTo } from "./members.js";
import { Plot } from "./plot.js";
import { History, Log } from "./record.js";
import { Stack } from "./stack.js";
import { count, list, micros, story } from "./words.js";

const SAMPLES = 125;
const EVENTS = 500;
const LINKS = 5;
const REFRESH_MILLIS = 1000;

// The cards of one group.
class Page {
  events = [];
  samples = [];
  figure = new Figure(byId("figure"));
  table = new Table(byId("table"));
  stack = new Stack(byId("stack"));
  history = new History(byId("history"));
  log = new Log(byId("log"), (text) => note("find", text));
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
    this.name = this.log.group = group;
    this.inventory = new Inventory(byId("inventory"), group, extensions.flatMap(({ lists }) => lists));
    tabs(byId("tabs"), (tab) => go("show", tab.id === "tab-log" ? "log" : ""));
    this.follow();
    for (const { name } of extensions.filter(({ consoleScript }) => consoleScript)) {
      import(`./extension-${name}.js`).then((script) => script.default(document.querySelector("main"), group));
    }
  }

  show({ before, rates, group, events }) {
    // A first pulse has the complete state. After a restart of the node, the IDs of its events begin again.
    this.samples = [...(before ?? this.samples).filter((sample) => sample.time < rates.time), rates].slice(-SAMPLES);
    this.events = (before ? events : [...this.events, ...events]).slice(-EVENTS);
    this.group = { ...group, rate: rates.entries };
    setText(byId("story"), story(group, this.events, rates.time));
    this.figure.show(this.group, events);
    this.stack.show(this.group, this.events);
    this.history.show(this.events);
    this.throughput.show(this.samples, this.events);
    this.latency.show(this.samples, this.events);
    this.table.show(group);
    setText(byId("foot"), `As seen by ${group.self}. View ${group.view?.number ?? 0} began at entry ${count(group.view?.index ?? 0)}; epoch ${group.epoch}.`);
  }

  // Shows what the URL selects.
  follow() {
    const asked = selection();
    this.inventory.select(asked.get("list"), asked.get("search") ?? "");
    const isLog = asked.get("show") === "log";
    this.log.search(asked.get("find") ?? "");
    if (isLog && byId("log").hidden) {
      this.log.load();
    }
    selectTab(byId("tabs"), byId(isLog ? "tab-log" : "tab-history"));
    byId("log").hidden = !isLog;
    byId("history").hidden = isLog;
  }

  // Returns links to the consoles of the other members.
  others() {
    const others = (this.group?.members ?? []).filter((member) => !member.self && !member.suspected);
    return others.map((member) => [member, consoleOf(member, this.group)]).filter(([, address]) => address).slice(0, LINKS).map((link) => linkTo(...link));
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

// Shows links to the groups of this node, each with its state if that is abnormal, or else with its worst problem.
function choice(groups, chosen, { problems }) {
  setChildren(byId("groups"), groups.map(({ name, state }) => {
    const worst = problems.find((problem) => problem.subject === name && problem.severity !== "NOTICE");
    const trouble = state !== "ACTIVE" ? state.toLowerCase() : worst && severity(worst);
    return h("a", { href: `#group=${encodeURIComponent(name)}`, "aria-current": name === chosen ? "page" : undefined }, name, trouble ? h("small", {}, ` ${trouble}`) : "");
  }));
}

class Console {
  #feed = new Feed();
  #page;
  #firstGroup;

  get #chosen() {
    return selection().get("group") || this.#firstGroup;
  }

  // Follows a change of the URL. The cards and the scripts of extensions belong to one group.
  follow() {
    if (this.#page && this.#page.name !== this.#chosen) {
      location.reload();
    } else {
      this.#page?.follow();
    }
  }

  async run() {
    let needsLogin = false;
    try {
      await this.#refresh();
      this.#connection("");
    } catch (failure) {
      needsLogin = failure.needsLogin;
      if (!(failure instanceof Trouble)) {
        reportError(failure);
      }
      this.#connection(failure.message);
      showHeadline(this.#chosen, "The state of the group is unknown", "doubt");
    }
    // Each further request would prompt for a login again.
    if (!needsLogin) {
      setTimeout(() => this.run(), REFRESH_MILLIS);
    }
  }

  async #refresh() {
    const [health, { groups }] = await Promise.all([this.#feed.get("health"), this.#feed.get("groups")]);
    const names = groups.map((group) => group.name);
    this.#firstGroup ??= names[0];
    const name = this.#chosen;
    if (names.includes(name)) {
      this.#page ??= new Page(name, (await this.#feed.get("extensions")).extensions);
      if (this.#page.name !== this.#chosen) {
        return this.follow();
      }
      const pulse = await this.#feed.pulse(name);
      document.body.classList.remove("empty");
      this.#page.show(pulse);
      showHeadline(name, headline(health, pulse.group), alarm(health));
    } else {
      document.body.classList.add("empty");
      showHeadline(name, name ? `This node has no group ‘${name}’` : headline(health), alarm(health) || "doubt");
      setText(byId("story"), names.length > 0 ? `It is in ${list(names)}.` : "It is not in any group.");
    }
    showProblems(health.problems);
    choice(groups, name, health);
  }

  // Shows why the page is out of date, or that it is connected if the text is empty.
  #connection(trouble) {
    const links = this.#page?.others() ?? [];
    setChildren(byId("trouble"), trouble ? [h("div", {}, trouble), ...(links.length > 0 ? [h("p", {}, "Other consoles: ", links)] : [])] : []);
    byId("trouble").hidden = !trouble;
    document.body.classList.toggle("stale", Boolean(trouble));
    setText(byId("line"), trouble ? "not connected" : "connected");
  }
}

theme();
// Following this link would replace the selection in the URL.
document.querySelector(".skip").onclick = (click) => {
  click.preventDefault();
  byId("members").focus();
};
const shown = new Console();
addEventListener("hashchange", () => shown.follow());
shown.run();
