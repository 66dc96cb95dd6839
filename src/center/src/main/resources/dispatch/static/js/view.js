/* Search, sort and paging without a page load: subscribes to the topic of the new view and keeps the address up to date. */
import { connection } from "./connection.js";
import { isPaused, pause, subscribe } from "./updates.js";

const DEBOUNCE = 200;

let searchTimer;

function heroes() {
  return document.getElementById("heroes");
}

function encode(text) {
  return encodeURIComponent(text).replace(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** The parameters of the page's address, of a link or of a form. */
function parametersOf(source) {
  return Object.fromEntries(source.elements ? new FormData(source) : new URLSearchParams(source.search));
}

/** The query string of a view, as the page and its topic take it. */
function queryOf({ search = "", sort = "name,asc", number = 1, page = number - 1, size = "50", events }) {
  const parts = [];
  if (search.trim()) parts.push(`search=${encode(search.trim().normalize("NFC"))}`);
  if (sort !== "name,asc") parts.push(`sort=${sort}`);
  if (page > 0) parts.push(`page=${page}`);
  if (size !== "50") parts.push(`size=${size}`);
  if (events) parts.push(`events=${events}`);
  return parts.length ? `?${parts.join("&")}` : "";
}

/** The query string of the page's view with other values. Links and forms may have been rendered for the view before. */
function changedQuery(changes) {
  return queryOf({ ...parametersOf(location), ...changes });
}

/** Whether a view can be shown without a page load. */
function canShow() {
  return heroes() && connection() && !isPaused();
}

/** Shows another view; the center pushes it. */
function showView(query) {
  if (isPaused()) pause(false);
  document.dispatchEvent(new CustomEvent("dispatch:view"));
  heroes().dataset.topic = `/topic/heroes${query}`;
  const sort = new URLSearchParams(query).get("sort") ?? "name,asc";
  document.querySelectorAll("input[name=from]").forEach((input) => (input.value = `/${query}`));
  document.querySelectorAll("[data-view-sort]").forEach((input) => (input.value = sort));
  subscribe();
}

/** Shows another view as a new entry of the history. Entries with "view" are shown by this script, all others by Turbo. */
function pushView(query) {
  const state = { ...history.state, view: true };
  history.replaceState(state, "");
  history.pushState(state, "", `/${query}`);
  showView(query);
  if (heroes().getBoundingClientRect().top < 0) heroes().scrollIntoView();
}

document.addEventListener("input", (event) => {
  if (event.target.id !== "search") return;
  clearTimeout(searchTimer);
  const form = event.target.form;
  searchTimer = setTimeout(() => {
    if (!canShow()) return;
    const query = queryOf(parametersOf(form));
    history.replaceState(history.state, "", `/${query}`);
    showView(query);
  }, DEBOUNCE);
});

document.addEventListener("change", (event) => {
  if (event.target.id === "size") event.target.form.requestSubmit();
});

document.addEventListener(
  "submit",
  (event) => {
    if (!event.target.matches("form[data-view]") || !canShow()) return;
    event.preventDefault();
    clearTimeout(searchTimer);
    const parameters = parametersOf(event.target);
    const { number } = parameters;
    // an input that differs from its default would be kept when the next page number is pushed
    if (number) event.target.reset();
    pushView(number ? changedQuery({ number, page: undefined }) : queryOf(parameters));
  },
  true,
);

document.addEventListener(
  "click",
  (event) => {
    const link = event.target.closest("a[data-view]");
    if (!link || event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || !canShow()) return;
    event.preventDefault();
    const { sort, page } = parametersOf(link);
    pushView(changedQuery({ sort, page }));
  },
  true,
);

document.addEventListener(
  "click",
  (event) => {
    const link = event.target.closest(".feed-filter a");
    if (!link) return;
    link.search = changedQuery({ events: parametersOf(link).events });
  },
  true,
);

window.addEventListener(
  "popstate",
  (event) => {
    if (!heroes() || location.pathname !== "/" || !event.state?.view) return;
    event.stopImmediatePropagation();
    const { search = "", size = "50" } = parametersOf(location);
    document.getElementById("search").value = search;
    document.getElementById("size").value = size;
    showView(location.search);
  },
  true,
);

// A new visit cancels the one before, such as when the user goes back twice. Turbo expects that only until the headers have arrived
window.addEventListener("unhandledrejection", (event) => {
  if (event.reason?.name === "AbortError") event.preventDefault();
});
