// Lists the data that applications keep in the group. The node searches and pages the lists, so only one page is loaded
// at a time.

import { go, note } from "./address.js";
import { h, selectTab, setText, tabs } from "./dom.js";
import { problem } from "./feed.js";
import { bytes, count, list, sentence } from "./words.js";

const PAGE_ROWS = 10;
const REFRESH_MILLIS = 2000;
const TYPING_MILLIS = 150;
const TIMEOUT_MILLIS = 10_000;
const SIGNIFICANT_DIGITS = 7;
const NUMBERS = { size: count, bytes, allocatedBytes: bytes, calls: count, value: agreedValue };
const LISTS = {
  elections: { title: "Elections", columns: { leader: "Leader", candidates: "Next in line" }, empty: "No member takes part in an election." },
  locks: { title: "Locks", columns: { holders: "Held by", waiters: "Waiting" }, empty: "No lock is held." },
  maps: { title: "Maps", columns: { size: "Entries", bytes: "Size" }, empty: "There are no maps." },
  queues: { title: "Queues", columns: { size: "Items" }, empty: "No queue has items." },
  tables: { title: "Tables", columns: { size: "Rows", bytes: "Size" }, empty: "There are no tables." },
  services: { title: "Services", columns: { replication: "Replication", replicas: "Replicas", inactive: "Inactive", calls: "Calls" }, empty: "There are no replicated services." },
  regions: { title: "Regions", columns: { bytes: "Size", allocatedBytes: "Allocated here" }, empty: "There are no regions of shared memory." },
  agreements: { title: "Agreements", columns: { kind: "Kind", state: "State", value: "Value" }, empty: "No agreement is open." },
  voters: { title: "Voters", columns: { role: "Role", state: "State" }, empty: "No voters are known yet." },
};

// The node sends a number, the size of a map, or neither if nothing was proposed.
function agreedValue(value, { size }) {
  if (size !== undefined) {
    return `${count(size)} ${size === 1 ? "entry" : "entries"}`;
  }
  return value === undefined ? "–" : String(Number.isInteger(value) ? value : Number(value.toPrecision(SIGNIFICANT_DIGITS)));
}

// Converts a list that an extension has added into an entry like those of LISTS.
function extensionList({ name, title, empty, columns }) {
  const numbers = Object.fromEntries(columns.filter((column) => column.count).map(({ field }) => [field, count]));
  return [name, { title, empty, numbers, columns: Object.fromEntries(columns.map((column) => [column.field, column.title])) }];
}

function cell(item, field, numbers) {
  if (field in numbers) {
    return h("td", { class: "number" }, numbers[field](item[field], item));
  }
  const text = list([item[field]].flat());
  const styles = { state: text, leader: "leader", failed: "failed" };
  return text ? h("td", { class: styles[field] }, text) : h("td", {}, "–");
}

// A name may contain characters that reverse the direction of the text. They must not affect its neighbours.
function rows(item, fields, numbers) {
  const name = h("th", { scope: "row" }, h("bdi", {}, item.name), item.table && item.table !== "objects.locks" ? h("small", {}, `in ${item.table}`) : "");
  const row = h("tr", {}, name, fields.map((field) => cell(item, field, numbers)));
  const detail = item.blockedBy ? ["Blocked: ", ...item.blockedBy.flatMap((text, i) => [i > 0 ? "; " : "", h("bdi", {}, text)])] : item.detail;
  return detail ? [row, h("tr", {}, h("td", { class: "detail", colspan: fields.length + 1 }, detail))] : [row];
}

export class Inventory {
  #list;
  #offset = 0;
  #timer;
  #request = new AbortController();

  constructor(place, group, extensionLists) {
    this.lists = new Map([...Object.entries(LISTS), ...extensionLists.map(extensionList)]);
    this.group = group;
    this.search = h("input", { type: "search", placeholder: "Search", "aria-label": "Search this list", maxlength: 256 });
    this.search.oninput = () => {
      note("search", this.search.value);
      this.#schedule(0, TYPING_MILLIS);
    };
    this.status = h("span", { class: "hint", role: "status" });
    this.previous = h("button", { type: "button", onclick: () => this.#schedule(this.#offset - PAGE_ROWS) }, "Previous");
    this.next = h("button", { type: "button", onclick: () => this.#schedule(this.#offset + PAGE_ROWS) }, "Next");
    this.table = h("table");
    this.panel = h("div", { role: "tabpanel", id: "inventory-list" }, h("p", { class: "tools" }, this.search, this.status, h("span", { class: "pages" }, this.previous, this.next)), this.table);
    this.tabs = h("div", { role: "tablist", "aria-label": "Lists" }, [...this.lists].map(([value, { title }]) => h("button", { role: "tab", value, "aria-controls": this.panel.id }, title)));
    place.append(this.tabs, this.panel);
    tabs(this.tabs, (tab) => go("list", tab === this.tabs.firstChild ? "" : tab.value));
    document.addEventListener("visibilitychange", () => this.#schedule(this.#offset));
  }

  // Shows the first page of a list; by default, of the first list.
  select(name, search) {
    const list = name || this.tabs.firstChild.value;
    if (list !== this.#list || search !== this.search.value) {
      const tab = [...this.tabs.children].find((each) => each.value === list);
      this.#list = list;
      this.search.value = search;
      selectTab(this.tabs, tab);
      this.panel.setAttribute("aria-label", tab?.textContent ?? list);
      this.#draw({}, tab ? "Loading…" : `There is no list ‘${list}’.`);
      this.#schedule(0);
    }
  }

  // Schedules the request for a page. It cancels any earlier request, whose late response would show the wrong page.
  #schedule(offset, delayMillis = 0) {
    this.#offset = Math.max(0, offset);
    this.#request.abort();
    this.#request = new AbortController();
    clearTimeout(this.#timer);
    if (!document.hidden && this.lists.has(this.#list)) {
      this.#timer = setTimeout(() => this.#load(this.#request.signal), delayMillis);
    }
  }

  async #load(replaced) {
    const began = performance.now();
    const query = new URLSearchParams({ search: this.search.value.trim(), offset: this.#offset, limit: PAGE_ROWS });
    let page = {};
    const why = await problem(async () => {
      const answer = await fetch(`/v1/groups/${encodeURIComponent(this.group)}/inventory/${this.#list}?${query}`, { signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
      page = answer.ok ? await answer.json() : {};
      return answer;
    });
    if (replaced.aborted) {
      return;
    }
    if (this.#offset > 0 && this.#offset >= page.total) {
      this.#schedule(Math.floor((page.total - 1) / PAGE_ROWS) * PAGE_ROWS);
      return;
    }
    this.#draw(page, why && sentence(why.replace(/^not executed: /, "")));
    // Refreshes less often if the request was slow, as when the node counts a long queue. A console must not keep its
    // node busy.
    this.#schedule(this.#offset, Math.max(REFRESH_MILLIS, why ? 0 : 5 * (performance.now() - began)));
  }

  #draw({ items = [], total = 0 }, message) {
    const { columns, empty, numbers = NUMBERS } = this.lists.get(this.#list) ?? { columns: {} };
    const head = Object.entries({ name: "Name", ...columns }).map(([field, title]) => h("th", { scope: "col", class: field in numbers ? "number" : undefined }, title));
    const table = h("table", { hidden: total === 0, class: head.length > 3 ? "wide" : undefined }, h("thead", {}, h("tr", {}, head)), h("tbody", {}, items.flatMap((item) => rows(item, Object.keys(columns), numbers))));
    // Replaces the table only if it has changed, because replacing it clears the user's text selection.
    if (!table.isEqualNode(this.table)) {
      this.table.replaceWith(table);
      this.table = table;
    }
    const end = this.#offset + items.length;
    setText(this.status, message || (total > 0 ? `${count(this.#offset + 1)}–${count(end)} of ${count(total)}` : this.search.value.trim() ? "Nothing matches." : empty));
    this.next.parentElement.hidden = total <= PAGE_ROWS;
    this.previous.disabled = this.#offset === 0;
    this.next.disabled = end >= total;
  }
}
