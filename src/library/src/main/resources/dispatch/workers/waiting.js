// Notices of what waits: workers at instances that lack their kind, backlogs, and changes in the outbox
import { get } from "./api.js";
import { $, write } from "./dom.js";
import { MARGIN_MILLIS, count, duration } from "./texts.js";

/** The outbox is counted in the application's database, so it is refreshed less often. */
const OUTBOX_MILLIS = 5_000;

/** Shows the notices of one kind, or of all without a name. */
export function showWaiting(kinds, kindName, workerName) {
  const isShown = (name) => !kindName || name === kindName;
  const show = (selector, lines) => write($(selector), lines.join("\n"), "warning");
  show("#stranded", kinds.filter(({ name, missingAt }) => isShown(name) && missingAt.length).map(stranded));
  // Not awaited: the page must stay live while the database is away
  get("delays").then(
    (all) => show("#delays", delays(all.filter(({ kind }) => isShown(kind)), workerName)),
    (problem) => show("#delays", [`Could not read the delays. ${problem.message}`]),
  );
  get("outbox", OUTBOX_MILLIS).then(
    (all) => show("#outbox", all.filter(({ kind, lagMillis }) => isShown(kind) && lagMillis > MARGIN_MILLIS).map(backlog)),
    (problem) => show("#outbox", [`Could not read the outbox. ${problem.message}`]),
  );
}

/** One line for each kind, about the instance with the longest wait. */
function delays(all, workerName) {
  const longest = new Map(all.sort((a, b) => a.waitMillis - b.waitMillis).map((delay) => [delay.kind, delay]));
  const lines = [...longest.values()].map(
    ({ kind, instance, waitMillis, reason }) => `Turns and messages of ${kind} have waited for up to ${duration(waitMillis)} at ${instance}${reason ? `: ${reason}` : ""}.`,
  );
  const own = all.flatMap(({ connections }) => connections).find(({ worker }) => worker === workerName);
  return own ? [`${workerName} has waited for a connection of the pool '${own.pool}' for ${duration(own.waitMillis)}.`, ...lines] : lines.sort();
}

function stranded({ name, missingAt, stranded: workers }) {
  const until = missingAt.length === 1 ? "that instance stops or is drained" : "those instances stop or are drained";
  return `The kind ${name} is missing at ${missingAt.join(", ")}.${workers ? ` The turns of ${count(workers, "worker")} wait until ${until}.` : ""}`;
}

const backlog = ({ kind, rows, lagMillis }) => `Waiting in the outbox: ${count(rows, "change")} of ${kind}. The oldest has waited for ${duration(lagMillis)}.`;
