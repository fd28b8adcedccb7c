// The jobs of the group's scheduler. They are loaded only while their section is open, because reading them may require a login.

import { h, setText } from "./dom.js";
import { problem } from "./feed.js";
import { bytes, clock, count, list } from "./words.js";

const POLL_MILLIS = 2000;
const FINISHED = 10;
const COLUMNS = ["Job", "State", "Attempt", "Members", "Last checkpoint", "Copies"];

export default function addJobs(main, group) {
  const details = h("details", { class: "card folded", id: "jobs" }, h("summary", {}, h("h2", {}, "Jobs")));
  main.append(details);
  new Jobs(details, group);
}

class Jobs {
  #status = h("p", { role: "status" });
  #body = h("tbody");
  #table = h("table", { hidden: true }, h("thead", {}, h("tr", {}, COLUMNS.map((name) => h("th", { scope: "col" }, name)))), this.#body);
  #isPolling = false;

  constructor(details, group) {
    this.address = `/v1/groups/${encodeURIComponent(group)}/jobs`;
    details.append(this.#status, h("div", { class: "scroll" }, this.#table));
    details.ontoggle = async () => {
      if (!this.#isPolling) {
        this.#isPolling = true;
        while (details.open && (await this.#load())) {
          await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
        }
        this.#isPolling = false;
      }
    };
  }

  // Loads and shows the jobs. Returns false if access is denied, because each further request would prompt for a login
  // again.
  async #load() {
    const pages = [];
    let answer;
    let why = "";
    for (const query of ["", `?finished=true&limit=${FINISHED}`]) {
      why ||= await problem(async () => {
        answer = await fetch(this.address + query);
        pages.push(await answer.clone().json());
        return answer;
      });
    }
    const jobs = why ? [] : [...pages[0].jobs, ...pages[1].jobs.reverse()];
    const rows = jobs.map(row);
    // Replaces the rows only if they have changed, because replacing them clears the user's text selection.
    if (rows.length !== this.#body.rows.length || rows.some((each, i) => !each.isEqualNode(this.#body.rows[i]))) {
      this.#body.replaceChildren(...rows);
    }
    this.#table.hidden = jobs.length === 0;
    setText(this.#status, why || summary(pages, jobs.length));
    return ![401, 403].includes(answer?.status);
  }
}

function summary([open, finished], shown) {
  const rest = shown < open.count + finished.count ? " ‘consort job list’ and ‘consort job history’ show more." : "";
  return `${count(open.count)} queued or running, ${count(finished.count)} finished.${rest}`;
}

function row(job) {
  const [last] = job.checkpoints ?? [];
  const members = Object.entries(job.state === "QUEUED" ? {} : (job.slots ?? {})).map(([name, slots]) => (job.ranks > 1 ? `${name} × ${slots}` : name));
  const cell = (text, note, isBad) => h("td", { class: isBad ? "bad" : undefined }, text || "–", note ? h("small", {}, note) : "");
  return h(
    "tr",
    {},
    h("th", { scope: "row", title: job.command.join(" ") }, job.id),
    cell(job.state.toLowerCase() + (job.exitCode ? `, exit code ${job.exitCode}` : ""), job.why, ["FAILED", "LOST"].includes(job.state)),
    cell(job.attempt && `${job.attempt} of ${job.attempts}`),
    cell(list(members)),
    cell(last?.name, last && `${bytes(last.bytes)} at ${clock(Date.parse(last.written))}`),
    cell(last && `${last.holders.length} of ${job.copies}`, last && list(last.holders), last?.holders.length < job.copies),
  );
}
