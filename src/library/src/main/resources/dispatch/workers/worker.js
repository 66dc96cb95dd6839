// The page of a worker, living or ended
import { showActions } from "./actions.js";
import { findWorker, kindUrl } from "./api.js";
import { $, reconcile, write } from "./dom.js";
import { stateEditor } from "./editor.js";
import { eraseWorker } from "./erase.js";
import { messageList } from "./messages.js";
import { TONES, capital, clock, count, duration, end, hasSkipped, lastOutcome, nextTurn, number, past, retention, time, withMessageFailure } from "./texts.js";

export function workerPage(kindName, name, refresh) {
  const editor = stateEditor(kindName, name, refresh);
  const loadMailbox = messageList("messages", kindName, name, refresh);
  const loadDeadLetters = messageList("dead-letters", kindName, name, refresh);

  function show(kind, worker) {
    const isEditing = editor.show(worker);
    $("#worker").hidden = !worker && !isEditing;
    write($("#missing"), worker ? "" : `There is no such worker in ${kindName}. ${retention(kind)}`);
    write($("#status"), ...status(kind, worker));
    showActions(kind, worker && !worker.ended && {
      label: (verb) => (verb === "Run" ? "Run now" : verb),
      description: `“${name}”`,
      bodies: [{ names: [name] }],
      // Spares a new worker that takes this name while the dialog is open
      guard: () => ({ until: worker.enlistedAt }),
      gaveUp: worker.gaveUp,
      allows: (action) => action === "terminate" || worker.paused === (action === "resume"),
    }, refresh);
    // Also without a worker, because dead letters and idempotency keys can outlive it
    $("#erase").hidden = kind.recurring;
    $("#erase").onclick = () => eraseWorker(kind, name, worker, (namesake) => {
      editor.discard();
      show(kind, withMessageFailure(namesake)); // the refresh may be slow, or fail
    }).then(refresh);
    if (!worker) return;
    $("#state-card").hidden = kind.recurring;
    showDetails(kind, worker);
    showFailure(worker);
    showAttempts(worker.attempts);
  }

  function showFailure({ lastFailure, failures, stackTrace, ended }) {
    $("#last-failure").hidden = !lastFailure || Boolean(ended?.stateLoss); // the card of the state shows that loss
    if (!lastFailure) return;
    write($("#failed-at"), past(lastFailure.at));
    write($("#failure"), lastFailure.message, failures && "failure");
    write($("#stack"), stackTrace ?? "");
    const whyNoStack = lastFailure.ofMessage
      ? "The application’s log has the stack trace of this message."
      : "The stack trace is no longer kept. It returns when this cause recurs.";
    write($("#no-stack"), stackTrace ? "" : whyNoStack);
    $("#same-cause").hidden = !failures || Boolean(ended);
    $("#same-cause").href = kindUrl(kindName, { status: "failing", cause: lastFailure.cause });
  }

  $("#erase").before($("#actions"));
  $("#worker").after($("#dead-letters")); // not inside, because dead letters can outlive their worker
  return async (kind) => {
    const worker = await findWorker(kindName, name);
    const [showMailbox, showDeadLetters] = await Promise.all([loadMailbox(kind, !worker?.messages), loadDeadLetters(kind, kind.recurring)]);
    return () => {
      show(kind, withMessageFailure(worker));
      showMailbox(kind.receives && !worker?.ended);
      showDeadLetters();
    };
  };
}

function status(kind, worker) {
  if (!worker) return [""];
  if (worker.ended) return end(worker.ended);
  if (worker.gaveUp) return ["Gave up", "failure"];
  if (worker.paused) return ["Paused", "warning"];
  if (kind.isPaused) return ["Kind is paused", "warning"];
  if (hasSkipped(worker)) return ["Last run failed", "failure"];
  if (worker.failures) return ["Failing", "failure"];
  return worker.nextTurnAt || worker.runningSince || worker.messages ? ["Active", "success"] : ["Idle"];
}

function showDetails(kind, worker) {
  const { ended, receiving } = worker;
  const showNext = (element, subject) => {
    const { text, note, tone } = subject ? nextTurn(subject, kind) : { text: "" };
    write(element, note ? `${text} (${note})` : text, tone);
  };
  write($("#ended-at"), ended ? past(ended.at) : "");
  write($("#schedule"), worker.job?.schedule ?? worker.schedule ?? "");
  showNext($("#receiving"), receiving && worker);
  showNext($("#next-turn"), !ended && (receiving ? { ...worker, runningSince: null } : worker));
  write($("#why-idle"), worker.whyIdle ?? "");
  write($("#last-outcome"), ...lastOutcome(worker));
  write($("#turns").previousElementSibling, kind.recurring ? "Has taken" : "Completed"); // a job also counts the turns that gave up
  write($("#turns"), count(worker.turns, "turn"));
  const { instance, host } = worker;
  write($("#host"), instance && host && !instance.startsWith(host) ? `${instance}, on the host ${host}` : (instance ?? ""));
  write($("#enlisted"), past(worker.enlistedAt));
}

function details({ outcome, skipped, message, count: streak }) {
  if (outcome === "lost") return "Its instance ended";
  if (skipped) return `The job dropped this run after it failed: ${message}`;
  if (!message) return streak > 1 ? `The last of ${number(streak)} turns that succeeded in a row` : "";
  const dropped = outcome === "duplicate" ? ": dropped, because its idempotency key was used" : "";
  return message + dropped + (streak > 1 ? ` (the last of ${number(streak)} in a row)` : "");
}

const isSameDay = (one, other) => new Date(one).toDateString() === new Date(other).toDateString();

function showAttempts(attempts) {
  $("#attempts").hidden = !attempts.length;
  $("#attempts").classList.toggle("untraced", !attempts.some((attempt) => attempt.traceId));
  $("#attempts").classList.toggle("unscheduled", !attempts.some((attempt) => attempt.dueAt));
  reconcile($("#attempts tbody"), attempts.map((each, index) => ({ ...each, name: String(index) })), (row, attempt) => {
    const { at, dueAt, durationMillis, instance, traceId, traceUrl } = attempt;
    const outcome = attempt.rejected ? "rejected" : attempt.skipped ? "skipped" : attempt.outcome;
    write($(".when", row), time(at));
    write($(".due", row), !dueAt ? "" : isSameDay(dueAt, at) ? clock(dueAt, "medium") : time(dueAt));
    write($(".badge", row), capital(outcome), TONES[outcome]);
    write($(".took", row), outcome === "lost" ? "" : duration(durationMillis));
    write($(".host", row), instance);
    write($(".message", row), details(attempt));
    const link = $("a", row);
    const isLink = /^https?:\/\//i.test(traceUrl);
    write(link, isLink ? "Open trace" : (traceId ?? ""));
    if (isLink) link.href = traceUrl;
    else link.removeAttribute("href");
  });
}
