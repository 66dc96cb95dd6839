// The page of a worker
import { get, pathOf } from "./api.js";
import { $, write } from "./dom.js";
import { lastOutcome, nextTurn, past } from "./texts.js";

export function workerPage(kindName, name, { showActions }) {
  function show(kind, worker) {
    $("#worker").hidden = $("#tools").hidden = !worker;
    write($("#missing"), worker ? "" : `There is no such worker in ${kindName}. It may have finished or been terminated.`);
    if (!worker) return;
    const next = nextTurn(worker, kind.timeoutMillis);
    write($("#next-turn"), next.note ? `${next.text} (${next.note})` : next.text, next.tone);
    write($("#last-outcome"), lastOutcome(worker), worker.lastOutcome && (worker.lastOutcome.succeeded ? "success" : "failure"));
    write($("#failed-at"), worker.lastFailure ? past(worker.lastFailure.at) : "None");
    write($("#failure"), worker.lastFailure?.message ?? "", worker.failures && "failure");
    write($("#center"), worker.center);
    write($("#enlisted"), past(worker.enlistedAt));
    write($("#state"), JSON.stringify(worker.state, null, 2));
    showActions({
      label: (verb) => (verb === "Run" ? "Run now" : verb),
      description: `“${name}”`,
      bodies: [{ names: [name] }],
      allows: (action) => action === "terminate" || worker.paused === (action === "resume"),
    });
  }

  return async (kind) => {
    const worker = await get(pathOf(kindName, name)).catch((problem) => {
      if (problem.status !== 404) throw problem;
    });
    return () => show(kind, worker);
  };
}
