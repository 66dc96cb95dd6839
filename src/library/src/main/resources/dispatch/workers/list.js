// The workers of a kind, living or ended: filters, search, order, pages and selection
import { report, showActions } from "./actions.js";
import { get, kindUrl, pathOf, queryOf, workerUrl } from "./api.js";
import { $, $$, enable, isEnabled, reconcile, showTop, write } from "./dom.js";
import { TONES, canHave, count, end, hasSkipped, nextTurn, nounOf, number, past, retention, summary, withMessageFailure, workersWith } from "./texts.js";

const DEFAULTS = { status: "", cause: "", search: "", state: "", sort: "health,asc", page: "0", size: "50" };
const DEBOUNCE_MILLIS = 250;
/** The most names that one call takes. */
const MAX_NAMES = 500;
/** The API counts no more ended workers. */
const MAX_ENDED = 10_000;
/** A list of ended workers is a query of the application's database, so it is refreshed less often. */
const ENDED_MILLIS = 15_000;
/** The statuses that are not adjectives. */
const CLAUSES = { "gave-up": "that gave up", "has-messages": "with messages", unscheduled: "without a next turn" };

/** The filter, order and page, which the URL keeps. */
function view() {
  const query = new URLSearchParams(location.search);
  return Object.fromEntries(Object.entries(DEFAULTS).map(([name, value]) => [name, query.get(name)?.trim() ?? value]));
}

function showSearch() {
  $("#search").value = view().search;
  $("#search-state").value = view().state;
}

export function workerList(kindName, refresh) {
  const selected = new Set();
  // Actions apply to the filter whose result is on the page, not to one that is still being typed or loaded
  let shown = {};
  let debounce;
  let reveals = Boolean(view().status);

  const urlWith = (change) =>
    kindUrl(kindName, Object.fromEntries(Object.entries({ ...view(), ...change }).filter(([name, value]) => `${value}` !== DEFAULTS[name])));

  function go(change, method = "pushState") {
    history[method](null, "", urlWith(change));
    refresh();
  }

  async function load({ status, cause, search, state, sort, page, size }) {
    const path = pathOf(kindName);
    if (status !== "ended") {
      const living = await get(path + queryOf({ status, cause, search, state, sort, page, size }));
      if (living.page.totalElements || !search || status || cause || state) return living;
    }
    return { ...(await get(path + queryOf({ status: "ended", search, state, page, size }), ENDED_MILLIS)), ended: true };
  }

  function show(kind, { status, cause, search, state, sort }, { content, page, ended, until }) {
    const lastPage = Math.max(0, page.totalPages - 1);
    if (page.number > lastPage) return go({ page: lastPage }, "replaceState");
    const filter = { status, cause, search, state };
    if (JSON.stringify(filter) !== JSON.stringify(shown.filter)) selected.clear();
    shown = { kind, filter, ended, until, total: page.totalElements, page: page.number };
    $("#list").hidden = false;
    showFilter();
    write($("#living thead .state"), kind.recurring ? "Schedule" : "State");
    $("#living").hidden = ended || !shown.total;
    $("#ended").hidden = !ended || !shown.total;
    reconcile($("#living tbody"), ended ? [] : content.map(withMessageFailure), updateLiving);
    reconcile($("#ended tbody"), ended ? content : [], updateEnded);

    const [field, direction] = sort.split(",");
    for (const button of $$("[data-sort]")) {
      // The column of health shows failures
      button.parentElement.ariaSort = button.dataset.sort !== field ? null : (direction === "desc") !== (field === "health") ? "descending" : "ascending";
    }
    $("#pages").hidden = lastPage === 0;
    $("#page").max = lastPage + 1;
    if (document.activeElement !== $("#page")) $("#page").value = page.number + 1;
    write($("#last-page"), `of ${number(lastPage + 1)}`);
    enable($("#previous"), page.number > 0);
    enable($("#next"), page.number < lastPage);
    showSelection();
    if (reveals) $("tbody tr, #empty", $("#list")).scrollIntoView({ block: "nearest" });
    reveals = false;
  }

  function showFilter() {
    const { kind, filter, ended, total } = shown;
    for (const link of $("#filters").children) {
      const { status } = link.dataset;
      const workers = workersWith(kind, status);
      link.hidden = !canHave(kind, status);
      link.href = urlWith({ status, cause: "", state: status === "ended" ? "" : filter.state, page: 0 });
      link.ariaCurrent = status === filter.status ? "true" : null;
      write($("span", link), workers === undefined ? "" : number(workers), workers && TONES[status]);
    }
    write($("#matching"), (ended && total >= MAX_ENDED ? "At least " : "") + description());
    write($("#scope"), !ended ? "" : filter.status ? retention(kind) : "No living worker matches.");
    $("#search-state").disabled = filter.status === "ended";
    $("#search-ended").hidden = ended || !filter.search;
    $("#search-ended").href = urlWith({ status: "ended", cause: "", state: "", page: 0 });
    let empty = "No workers yet. They appear here when the application enlists them.";
    if (filter.state) empty = 'No living worker matches. States are searched as compact JSON, such as "customer":"Ada".';
    else if (filter.status || filter.cause) empty = "No worker matches this filter.";
    else if (filter.search) empty = `No name contains “${filter.search}”. ${retention(kind)}`;
    write($("#empty"), total ? "" : empty);
  }

  /** Such as: 12 failing workers matching “eu”. */
  function description() {
    const { kind, filter, ended, total } = shown;
    const status = ended ? "ended" : filter.status;
    const workers = CLAUSES[status] ? `${count(total, nounOf(kind))} ${CLAUSES[status]}` : count(total, `${status} ${nounOf(kind)}`.trim());
    const texts = (filter.search && ` matching “${filter.search}”`) + (filter.state && ` whose state contains “${filter.state}”`);
    return workers + (filter.cause && !ended ? " with this cause" : "") + texts;
  }

  function updateRow(row, { name, state, job }) {
    $("a", row).href = workerUrl(kindName, name);
    write($("a", row), name);
    write($("code", row), job?.schedule ?? summary(state));
  }

  function updateLiving(row, worker) {
    const next = nextTurn(worker, shown.kind);
    const hasFailed = worker.failures > 0 || hasSkipped(worker);
    updateRow(row, worker);
    $("input", row).ariaLabel = `Select ${worker.name}`;
    row.classList.toggle("failing", hasFailed);
    write($(".host", row), worker.instance);
    write($(".next span", row), next.text, next.tone);
    write($(".next small", row), worker.messages ? count(worker.messages, "message") : "");
    $(".next", row).title = next.note ?? "";
    write($(".outcome strong", row), worker.failures ? `${number(worker.failures)}×` : "");
    write($(".outcome span", row), hasFailed ? worker.lastFailure.message : "");
  }

  function updateEnded(row, worker) {
    updateRow(row, worker);
    write($(".badge", row), ...end(worker.ended));
    write($(".when", row), past(worker.ended.at));
  }

  function showSelection() {
    const rows = $$("#living tbody tr");
    const here = rows.filter((row) => selected.has(row.dataset.name)).length;
    for (const row of rows) $("input", row).checked = selected.has(row.dataset.name);
    $("#all").checked = here > 0 && here === rows.length;
    $("#all").indeterminate = here > 0 && here < rows.length;
    const elsewhere = selected.size > here ? `, ${number(selected.size - here)} not on this page` : "";
    write($("#selected"), selected.size ? `${number(selected.size)} selected${elsewhere}` : "");
    $("#clear").hidden = !selected.size;
    showActions(shown.kind, selected.size ? selectedWorkers() : !shown.ended && matchingWorkers(), refresh);
  }

  function selectedWorkers() {
    const names = [...selected];
    const { until } = shown;
    const bodies = [];
    for (let from = 0; from < names.length; from += MAX_NAMES) bodies.push({ names: names.slice(from, from + MAX_NAMES) });
    return {
      label: (verb) => `${verb} selected`,
      description: count(names.length, `selected ${nounOf(shown.kind)}`),
      gaveUp: shown.filter.status === "gave-up",
      bodies,
      guard: () => ({ until }),
      terminated: () => names.forEach((name) => selected.delete(name)),
    };
  }

  function matchingWorkers() {
    const { filter, total, until } = shown;
    const conditions = Object.entries(filter).filter(([, value]) => value);
    return {
      label: (verb) => `${verb} all ${number(total)}${conditions.length ? " matching" : ""}`,
      description: (conditions.length ? "" : "all ") + description(),
      bodies: [conditions.length ? Object.fromEntries(conditions) : { all: true }],
      // Other workers run or have messages by the time of the call
      allows: (action) => total > 0 && !(action === "terminate" && ["running", "has-messages"].includes(filter.status)),
      alwaysAsks: true,
      gaveUp: filter.status === "gave-up",
      // While the dialog is open, workers enlist and states change. An outage that begins then must not end all workers
      guard: (action) => ({ until, atMost: (filter.state || (action === "terminate" && (filter.status || filter.cause))) && total }),
    };
  }

  function showUrl() {
    clearTimeout(debounce);
    showSearch();
    refresh();
  }

  // A link to another view of this list needs no new page
  $("main").onclick = (event) => {
    const link = event.target.closest("a[data-view]");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    history.pushState(null, "", link.href);
    reveals = true;
    if (!link.closest("#filters")) $("#list").focus({ preventScroll: true });
    showUrl();
  };
  $("#living").onchange = ({ target }) => {
    for (const row of target.id === "all" ? $$("#living tbody tr") : [target.closest("tr")]) {
      selected[target.checked ? "add" : "delete"](row.dataset.name);
    }
    showSelection();
  };
  $("#clear").onclick = () => {
    selected.clear();
    $("#list").focus();
    showSelection();
  };
  $("#living thead").onclick = ({ target }) => {
    const field = target.dataset.sort;
    if (!field) return;
    go({ sort: `${field},${view().sort === `${field},asc` ? "desc" : "asc"}`, page: 0 });
  };
  $("[role=search]").oninput = () => {
    clearTimeout(debounce);
    debounce = setTimeout(() => go({ search: $("#search").value, state: $("#search-state").value, page: 0 }, "replaceState"), DEBOUNCE_MILLIS);
  };
  $("[role=search]").onsubmit = (event) => event.preventDefault();
  for (const [button, step] of [[$("#previous"), -1], [$("#next"), 1]]) {
    button.onclick = (event) => {
      if (!isEnabled(button)) return;
      showTop($("#list"), event);
      go({ page: shown.page + step });
    };
  }
  $("#pages").onsubmit = (event) => {
    event.preventDefault();
    go({ page: $("#page").valueAsNumber - 1 });
  };
  addEventListener("popstate", showUrl);
  showSearch();
  $("#summary").append($("#actions"));

  return async (kind) => {
    const asked = view();
    try {
      const answer = await load(asked);
      return () => show(kind, asked, answer);
    } catch (problem) {
      if (problem.status !== 400 || !location.search) throw problem;
      // The URL was edited by hand
      return () => {
        report(`${problem.message} This is the default view.`, "failure");
        $("[role=search]").reset();
        go(DEFAULTS, "replaceState");
      };
    }
  };
}
