// The page of a worker, living or ended
import { showActions } from "./actions.js";
import { get, kindUrl, pathOf } from "./api.js";
import { $, reconcile, write } from "./dom.js";
import { stateEditor } from "./editor.js";
import { TONES, capital, count, duration, end, lastOutcome, nextTurn, number, past, retention, time } from "./texts.js";

export function workerPage(kindName, name, refresh) {
  const showState = stateEditor(kindName, name, refresh);

  function show(kind, worker) {
    const isEditing = showState(worker);
    $("#worker").hidden = !worker && !isEditing;
    write($("#missing"), worker ? "" : `There is no such worker in ${kindName}. ${retention(kind)}`);
    write($("#status"), ...status(worker));
    showActions(kind, worker && !worker.ended && {
      label: (verb) => (verb === "Run" ? "Run now" : verb),
      description: `“${name}”`,
      bodies: [{ names: [name] }],
      allows: (action) => action === "terminate" || worker.paused === (action === "resume"),
    }, refresh);
    if (!worker) return;
    showDetails(kind, worker);
    showFailure(worker);
    showAttempts(worker.attempts);
  }

  function showFailure({ lastFailure, failures, stackTrace, ended }) {
    $("#last-failure").hidden = !lastFailure;
    if (!lastFailure) return;
    write($("#failed-at"), past(lastFailure.at));
    write($("#failure"), lastFailure.message, failures && "failure");
    write($("#stack"), stackTrace ?? "");
    $("#no-stack").hidden = Boolean(stackTrace);
    $("#same-cause").hidden = !failures || Boolean(ended);
    $("#same-cause").href = kindUrl(kindName, { status: "failing", cause: lastFailure.cause });
  }

  $("#heading").append($("#actions"));
  const path = pathOf(kindName, name);
  return async (kind) => {
    const worker = await get(`${path}${path.includes("?") ? "&" : "?"}ended=true`).catch((problem) => {
      if (problem.status !== 404) throw problem;
    });
    return () => show(kind, worker);
  };
}

function status(worker) {
  if (!worker) return [""];
  if (worker.ended) return end(worker.ended);
  if (worker.paused) return ["Paused", "warning"];
  return worker.failures ? ["Failing", "failure"] : ["Active", "success"];
}

function showDetails(kind, worker) {
  const { ended } = worker;
  const next = ended ? { text: "" } : nextTurn(worker, kind.timeoutMillis);
  write($("#ended-at"), ended ? past(ended.at) : "");
  write($("#schedule"), worker.schedule ?? "");
  write($("#next-turn"), next.note ? `${next.text} (${next.note})` : next.text, next.tone);
  write($("#last-outcome"), lastOutcome(worker), worker.lastOutcome && (worker.lastOutcome.succeeded ? "success" : "failure"));
  write($("#turns"), count(worker.turns, "turn"));
  write($("#host"), worker.instance ?? "");
  write($("#enlisted"), past(worker.enlistedAt));
}

function showAttempts(attempts) {
  $("#attempts").hidden = !attempts.length;
  $("#attempts").classList.toggle("untraced", !attempts.some((attempt) => attempt.traceId));
  reconcile($("#attempts tbody"), attempts.map((each, index) => ({ ...each, name: String(index) })), (row, attempt) => {
    const { at, outcome, durationMillis, host, message, traceId, traceUrl } = attempt;
    const streak = attempt.count > 1 ? `The last of ${number(attempt.count)} turns that succeeded in a row` : "";
    write($(".when", row), time(at));
    write($(".badge", row), capital(outcome), TONES[outcome]);
    write($(".took", row), outcome === "lost" ? "" : duration(durationMillis));
    write($(".host", row), host ?? "");
    write($(".message", row), message ?? (outcome === "lost" ? "Its instance ended" : streak));
    const link = $("a", row);
    const isLink = /^https?:\/\//i.test(traceUrl);
    write(link, isLink ? "Open trace" : (traceId ?? ""));
    if (isLink) link.href = traceUrl;
    else link.removeAttribute("href");
  });
}
