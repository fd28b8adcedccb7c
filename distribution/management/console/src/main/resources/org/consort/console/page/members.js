// The table of members, with links to their consoles.

import { byId, h, setText } from "./dom.js";
import { bytes, condition, count, micros } from "./words.js";

const LOOPBACK = /^(localhost|127\..*|\[::1\])$/;

// Returns the address of a member's console. The address comes from the member's properties. If they have none, the
// member is assumed to be configured like the node that serves this page. Returns undefined if the address can't be
// derived, for example behind a proxy.
export function consoleOf(member, group) {
  const page = `#group=${encodeURIComponent(group.name)}`;
  if (member.properties.console) {
    return /^https?:/.test(member.properties.console) ? member.properties.console + page : undefined;
  }
  const [there, here] = [member, group.members.find((each) => each.self)].map((each) => `http://${each?.addresses.tcp ?? Object.values(each?.addresses ?? {})[0]}`);
  if (location.protocol !== "http:" || !location.port || !URL.canParse(there) || !URL.canParse(here)) {
    return undefined;
  }
  const [to, from] = [new URL(there), new URL(here)];
  const port = Number(to.port) + Number(location.port) - Number(from.port);
  return LOOPBACK.test(from.hostname) === LOOPBACK.test(location.hostname) && port > 0 && port < 65536 ? `http://${to.hostname}:${port}/${page}` : undefined;
}

export const linkTo = (member, address) => h("a", { href: address, title: `The console of ${member.name}` }, member.name);

export class Table {
  constructor(table) {
    this.table = table;
  }

  show(group) {
    const { members } = group;
    setText(byId("members-title"), members.length > 0 ? "Members" : "Members: none known yet");
    this.table.hidden = byId("figure").hidden = members.length === 0;
    const rows = members.map((member) => this.#row(member, member.self ? undefined : consoleOf(member, group)));
    const body = this.table.tBodies[0];
    // Replaces the rows only if they have changed. Otherwise, a link would lose the focus every second.
    if (rows.length !== body.rows.length || rows.some((row, i) => row !== body.rows[i])) {
      body.replaceChildren(...rows);
    }
  }

  #row(member, address) {
    const name = h("th", { scope: "row" }, address ? linkTo(member, address) : member.name, member.self ? h("small", {}, "this node") : "");
    const shown = [...this.table.tBodies[0].rows].find((each) => each.cells[0].isEqualNode(name));
    const row = shown ?? h("tr", { "data-member": member.name }, name, h("td"), ...["", "", ""].map(() => h("td", { class: "number" })));
    const figure = (value, write) => (value === undefined ? "–" : write(value));
    [condition(member), figure(member.roundTripMicros, micros), figure(member.inFlightBytes, bytes), figure(member.behind, count)].forEach((text, i) => setText(row.cells[i + 1], text));
    row.cells[1].className = condition(member);
    return row;
  }
}
