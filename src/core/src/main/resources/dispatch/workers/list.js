// The page of a kind
import { base, get, pathOf } from "./api.js";
import { $, enable, isEnabled, reconcile, write } from "./dom.js";
import { count, nextTurn, number, summary } from "./texts.js";

const DEFAULTS = { search: "", sort: "health,asc", page: "0", size: "50" };
const DEBOUNCE_MILLIS = 250;
/** The most names that one call takes. */
const MAX_NAMES = 500;

/** The search, order and page, which the URL keeps. */
function view() {
  const query = new URLSearchParams(location.search);
  return Object.fromEntries(Object.entries(DEFAULTS).map(([name, value]) => [name, query.get(name) ?? value]));
}

export function listPage(kindName, { refresh, showActions }) {
  const selected = new Set();
  // Actions apply to the search whose result is on the page, not to one that is still being typed
  let shown = { search: "", total: 0, page: 0 };
  let debounce;

  function go(change, method = "pushState") {
    const url = new URL(location);
    url.search = new URLSearchParams(Object.entries({ ...view(), ...change }).filter(([name, value]) => `${value}` !== DEFAULTS[name]));
    history[method](null, "", url);
    refresh();
  }

  function show(kind, { search, sort }, { content, page }) {
    const lastPage = Math.max(0, page.totalPages - 1);
    if (page.number > lastPage) return go({ page: lastPage }, "replaceState");
    if (search.trim() !== shown.search) selected.clear();
    shown = { search: search.trim(), total: page.totalElements, page: page.number };
    for (const id of ["#counts", "#tools", "#list"]) $(id).hidden = false;
    write($("#count-workers"), number(kind.workers));
    write($("#count-failing"), number(kind.failing), kind.failing && "failure");
    write($("#count-paused"), number(kind.paused), kind.paused && "warning");
    write($("#matching"), count(shown.total, shown.search ? "matching worker" : "worker"));
    const empty = shown.search ? `No name contains “${shown.search}”.` : "No workers yet. They appear here when the application enlists them.";
    write($("#empty"), shown.total ? "" : empty);
    $("table").hidden = !shown.total;
    reconcile($("tbody"), content, createRow, (row, worker) => updateRow(row, worker, kind));

    const [field, direction] = sort.split(",");
    for (const button of document.querySelectorAll("[data-sort]")) {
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
  }

  function createRow({ name }) {
    const row = $("#row").content.firstElementChild.cloneNode(true);
    $("input", row).ariaLabel = `Select ${name}`;
    $("a", row).href = new URL(pathOf(kindName, name), base);
    write($("a", row), name);
    return row;
  }

  function updateRow(row, worker, kind) {
    const next = nextTurn(worker, kind.timeoutMillis);
    row.classList.toggle("failing", worker.failures > 0);
    write($("code", row), summary(worker.state));
    write($(".center", row), worker.center);
    write($(".next", row), next.text, next.tone);
    $(".next", row).title = next.note ?? "";
    write($(".outcome strong", row), worker.failures ? `${number(worker.failures)}×` : "");
    write($(".outcome span", row), worker.failures ? worker.lastFailure.message : "");
  }

  function showSelection() {
    const rows = [...$("tbody").rows];
    const here = rows.filter((row) => selected.has(row.dataset.name)).length;
    for (const row of rows) $("input", row).checked = selected.has(row.dataset.name);
    $("#all").checked = here > 0 && here === rows.length;
    $("#all").indeterminate = here > 0 && here < rows.length;
    const elsewhere = selected.size > here ? `, ${number(selected.size - here)} not on this page` : "";
    write($("#selected"), selected.size ? `${number(selected.size)} selected${elsewhere}` : "");
    $("#clear").hidden = !selected.size;
    showActions(selected.size ? selectedWorkers() : matchingWorkers());
  }

  function selectedWorkers() {
    const names = [...selected];
    const bodies = [];
    for (let from = 0; from < names.length; from += MAX_NAMES) bodies.push({ names: names.slice(from, from + MAX_NAMES) });
    return {
      label: (verb) => `${verb} selected`,
      description: count(names.length, "selected worker"),
      bodies,
      terminated: () => names.forEach((name) => selected.delete(name)),
    };
  }

  function matchingWorkers() {
    const { search, total } = shown;
    return {
      label: (verb) => `${verb} all ${number(total)}${search ? " matching" : ""}`,
      description: search ? `${count(total, "worker")} matching “${search}”` : `all ${count(total, "worker")}`,
      bodies: [search ? { search } : { all: true }],
      allows: () => total > 0,
      alwaysAsks: true,
    };
  }

  $("table").onchange = ({ target }) => {
    for (const row of target.id === "all" ? $("tbody").rows : [target.closest("tr")]) {
      selected[target.checked ? "add" : "delete"](row.dataset.name);
    }
    showSelection();
  };
  $("#clear").onclick = () => {
    selected.clear();
    $("#list").focus();
    showSelection();
  };
  $("thead").onclick = ({ target }) => {
    const field = target.dataset.sort;
    if (!field) return;
    go({ sort: `${field},${view().sort === `${field},asc` ? "desc" : "asc"}`, page: 0 });
  };
  $("#search").oninput = () => {
    clearTimeout(debounce);
    debounce = setTimeout(() => go({ search: $("#search").value, page: 0 }, "replaceState"), DEBOUNCE_MILLIS);
  };
  $("[role=search]").onsubmit = (event) => event.preventDefault();
  $("#previous").onclick = ({ target }) => isEnabled(target) && go({ page: shown.page - 1 });
  $("#next").onclick = ({ target }) => isEnabled(target) && go({ page: shown.page + 1 });
  $("#pages").onsubmit = (event) => {
    event.preventDefault();
    go({ page: $("#page").valueAsNumber - 1 });
  };
  addEventListener("popstate", () => {
    $("#search").value = view().search;
    refresh();
  });
  $("#search").value = view().search;
  $("[role=search]").hidden = false;

  return async (kind) => {
    const asked = view();
    try {
      const answer = await get(`${pathOf(kindName)}?${new URLSearchParams(asked)}`);
      return () => show(kind, asked, answer);
    } catch (problem) {
      if (problem.status !== 400 || !location.search) throw problem;
      // The URL was edited by hand
      return () => {
        write($("#outcome"), `${problem.message} This is the default view.`, "failure");
        $("#search").value = "";
        go(DEFAULTS, "replaceState");
      };
    }
  };
}
