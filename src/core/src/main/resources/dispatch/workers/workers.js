// The console of an application's workers: opens the page that the URL names, refreshes it, and sends its actions
import { base, get, pathOf, post } from "./api.js";
import { showCenters } from "./centers.js";
import { $, enable, isEnabled, reconcile, write } from "./dom.js";
import { listPage } from "./list.js";
import { count, number } from "./texts.js";
import { workerPage } from "./worker.js";

const REFRESH_MILLIS = 2_000;
const MAX_REFRESH_MILLIS = 30_000;
/** A refresh searches all workers of a kind. The pause after it is so many times as long, to leave processor time for turns. */
const PAUSE_FACTOR = 10;
const ACTIONS = {
  run: { verb: "Run", done: "Scheduled a turn for", consequence: "Their next turns are due at once. Paused workers are skipped." },
  pause: { verb: "Pause", done: "Paused", consequence: "They take no turns until they are resumed. Running turns end first." },
  resume: { verb: "Resume", done: "Resumed", consequence: "Workers that missed a turn take it at once." },
  terminate: { verb: "Terminate", done: "Terminated", consequence: "A terminated worker loses its state. This cannot be undone." },
};

const [kindName, nameInPath] = location.pathname.slice(base.pathname.length).split("/").slice(1).map(decodeURIComponent);
const workerName = nameInPath || new URLSearchParams(location.search).get("name");
const shell = { refresh, showActions };
/** Takes a kind, fetches what the page needs, and returns a function that shows it. */
const load = workerName ? workerPage(kindName, workerName, shell) : listPage(kindName, shell);
let kinds, timer, answeredAt;
let latest = 0;
let acting = false;

async function refresh() {
  clearTimeout(timer);
  const request = ++latest;
  const start = performance.now();
  let pause = REFRESH_MILLIS;
  try {
    if (!workerName) await showCenters(refresh); // first: without an active center, the other calls fail
    // The page of a worker shows no counts
    if (!kinds || !workerName) kinds = await get("workers");
    if (!kindName) return location.replace(new URL(pathOf((kinds.find((each) => each.failing) ?? kinds[0]).name), base));
    const kind = kinds.find((each) => each.name === kindName);
    const show = kind ? await load(kind) : () => write($("#missing"), "This application has no such kind of workers.");
    if (request !== latest) return;
    showKinds();
    showConnection("live", "Live", "");
    answeredAt = new Date();
    pause = Math.min(Math.max(pause, PAUSE_FACTOR * (performance.now() - start)), MAX_REFRESH_MILLIS);
    show();
  } catch (problem) {
    if (request !== latest) return;
    const age = answeredAt ? ` This page shows the data of ${answeredAt.toLocaleTimeString("en", { hourCycle: "h23" })}.` : "";
    showConnection("lost", problem.status === 401 ? "Logged out" : "Reconnecting…", problem.message + age);
  }
  if (request === latest) timer = setTimeout(() => document.hidden || refresh(), pause);
}

function showConnection(state, text, notice) {
  $("#connection").dataset.state = state;
  write($("#connection"), text);
  write($("#outage"), notice, "failure");
}

function showKinds() {
  const create = ({ name }) => {
    const link = document.createElement("a");
    link.href = new URL(pathOf(name), base);
    link.append(name, document.createElement("span"));
    if (name === kindName) link.ariaCurrent = workerName ? "true" : "page";
    return link;
  };
  reconcile($("#kinds"), kinds, create, (link, { failing }) =>
    write($("span", link), failing && !workerName ? ` · ${number(failing)} failing` : "", "failure"));
}

/** Points the buttons at a target: the selected workers, all that match, or one. */
function showActions(target) {
  for (const button of $("#actions").children) {
    const { action } = button.dataset;
    write(button, target.label(ACTIONS[action].verb));
    enable(button, target.allows?.(action) ?? true);
    button.onclick = () => isEnabled(button) && !acting && act(action, target);
  }
}

async function act(action, target) {
  const { verb, done, consequence } = ACTIONS[action];
  if ((action === "terminate" || target.alwaysAsks) && !(await ask(`${verb} ${target.description}?`, consequence, verb))) return;
  acting = true;
  write($("#outcome"), "");
  try {
    let changed = 0;
    for (const body of target.bodies) changed += (await post(`${pathOf(kindName)}/${action}`, body)).workers;
    if (action === "terminate") target.terminated?.();
    write($("#outcome"), `${done} ${count(changed, "worker")}.`, changed ? "success" : "warning");
  } catch (problem) {
    const doubt = problem.status === 0 || problem.status >= 500 ? " Some workers may have changed." : "";
    write($("#outcome"), `Could not ${action} ${target.description}. ${problem.message}${doubt}`, "failure");
  }
  acting = false;
  refresh();
}

function ask(question, consequence, verb) {
  const dialog = $("dialog");
  write($("#question"), question);
  write($("#consequence"), consequence);
  write($("#confirm"), verb);
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((resolve) => (dialog.onclose = () => resolve(dialog.returnValue === "yes")));
}

$("#dismiss").onclick = () => write($("#outcome"), "");
document.addEventListener("visibilitychange", () => document.hidden || refresh());
write($("#title"), workerName || kindName || "Workers");
document.title = [workerName, kindName, "Workers"].filter(Boolean).join(" · ");
refresh();
