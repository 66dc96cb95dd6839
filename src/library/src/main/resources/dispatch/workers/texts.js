// Words for numbers, times and workers
import { now } from "./api.js";

/** A worker is late or stuck only after this margin, which a busy instance can need. */
export const MARGIN_MILLIS = 5_000;
/** The API counts no more ended workers. */
export const MAX_ENDED = 10_000;
/** The statuses that are not adjectives. */
const CLAUSES = { "gave-up": "that gave up", "has-messages": "with messages", unscheduled: "without a next turn" };
const UNITS = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1_000]];

export const number = (value) => value.toLocaleString("en");

export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

export function duration(millis) {
  const [unit, size] = UNITS.find(([, size]) => millis >= 2 * size) ?? ["ms", 1];
  return millis < 1 ? "less than 1 ms" : `${number(Math.round(millis / size))} ${unit}`;
}

const roughly = (millis) => (millis < 2_000 ? "1 s" : duration(millis));

const since = (instant) => now() - Date.parse(instant);

export const time = (instant) => new Date(instant).toLocaleString("en", { dateStyle: "medium", timeStyle: "long", hourCycle: "h23" });

export const clock = (instant, timeStyle = "short") => new Date(instant).toLocaleTimeString("en", { timeStyle, hourCycle: "h23" });

export const ago = (instant) => `${roughly(since(instant))} ago`;

export const fromNow = (instant) => (since(instant) >= 0 ? "now" : `in ${roughly(-since(instant))}`);

export const past = (instant) => `${time(instant)} (${ago(instant)})`;

export const capital = (text) => text[0].toUpperCase() + text.slice(1).toLowerCase();

export const shortened = (text) => (text.length > 300 ? `${text.slice(0, 300).replace(/\p{Surrogate}$/u, "")}…` : text);

export const nounOf = (kind) => (kind.recurring ? "job" : "worker");

/** Such as: 12 failing workers. */
export const workersIn = (kind, status, total) =>
  CLAUSES[status] ? `${count(total, nounOf(kind))} ${CLAUSES[status]}` : count(total, `${status} ${nounOf(kind)}`.trim());

/** The rest of a filter, to follow {@link workersIn}. Such as: matching “eu”. */
export const matching = ({ cause, search, state }) =>
  (cause && " with this cause") + (search && ` matching “${search}”`) + (state && ` whose state contains “${state}”`);

/** The number of a kind's workers with a status; undefined if the API does not count them. */
export const workersWith = (kind, status) => kind[status === "gave-up" ? "gaveUp" : status || "workers"];

/** A kind that no longer receives messages may still have some. */
export const hasMail = (kind) => kind.receives || kind.messages > 0 || kind.deadLetters > 0;

/** Whether the workers of a kind can have a status. A recurring job gives up only after crashes. */
export const canHave = (kind, status) => ({ "has-messages": hasMail(kind), "gave-up": !kind.recurring || kind.gaveUp > 0, overdue: !kind.isPaused })[status] ?? true;

/** A recurring job that has used up its attempts is not failing, because it waits for its next time. */
export const hasSkipped = ({ job, lastOutcome, failures }) => Boolean(job) && lastOutcome?.succeeded === false && !failures;

/** A worker whose failures are those of its first message, if only that message fails. */
export function withMessageFailure(worker) {
  const failure = worker?.messageFailure;
  return !failure || worker.failures ? worker : { ...worker, failures: failure.attempts, lastFailure: { ...failure, ofMessage: true }, stackTrace: null };
}

/** The tone of each filter, outcome and end that has one. */
export const TONES = {
  failing: "failure",
  "gave-up": "failure",
  overdue: "warning",
  completed: "success",
  received: "success",
  finished: "success",
  failed: "failure",
  skipped: "failure",
  lost: "warning",
  terminated: "warning",
};

/** The text and tone of an end. Earlier versions have not stored how a worker ended. */
export const end = ({ how, byGiveUpHandler }) => (byGiveUpHandler ? ["Gave up", "failure"] : [capital(how ?? "ended"), TONES[how]]);

export const retention = ({ keepEndedMillis }) =>
  keepEndedMillis ? `Ended workers stay findable for up to ${duration(keepEndedMillis)}.` : "This kind keeps no ended workers.";

/** Says what a worker does next; the tone is a CSS class. */
export function nextTurn({ runningSince, receiving, paused, gaveUp, delayed, nextTurnAt, job }, kind) {
  const { timeoutMillis } = job ?? kind;
  if (runningSince) {
    const running = since(runningSince);
    const then = paused ? ", then paused" : "";
    return running > timeoutMillis + MARGIN_MILLIS
      ? { text: `stuck${receiving ? ` in ${receiving}` : ""} for ${roughly(running)}${then}`, tone: "failure", note: `the timeout is ${duration(timeoutMillis)}` }
      : { text: `${receiving ? `handling ${receiving}` : "running"}${running < 2_000 ? "" : ` for ${duration(running)}`}${then}` };
  }
  if (gaveUp) return { text: "gave up", tone: "failure", note: "paused until it is retried" };
  if (paused) return { text: "paused", tone: "warning" };
  if (!nextTurnAt) return { text: "idle", note: "no turn is scheduled" };
  const late = since(nextTurnAt);
  const note = time(nextTurnAt);
  if (late >= 0 && kind.isPaused) return { text: "kind is paused", note: `due since ${note}` };
  if (late > MARGIN_MILLIS) return { text: `${roughly(late)} late`, tone: "warning", note };
  return { text: fromNow(nextTurnAt), note: delayed ? `${note}, as its last attempt has asked` : note };
}

/** The text and tone of the last outcome. */
export function lastOutcome({ job, lastOutcome, failures, ended }) {
  if (ended?.byGiveUpHandler) return ["Gave up, and its handler finished the worker", "failure"];
  if (!lastOutcome) return ["No turn has ended yet"];
  const took = duration(lastOutcome.durationMillis);
  if (lastOutcome.succeeded) return [`Succeeded in ${took}`, "success"];
  const detail = failures ? ` (attempt ${number(failures)})` : job ? " (the run was skipped)" : "";
  return [`Failed after ${took}${detail}`, "failure"];
}

/** A state in one line, without the punctuation of its outer object. */
export function summary(state) {
  const json = JSON.stringify(state);
  const text = json.startsWith('{"') ? Object.entries(state).map(([key, value]) => `${key}: ${JSON.stringify(value)}`).join(", ") : json;
  return shortened(text);
}

/** Indents JSON as text, so that numbers and the order of fields stay as they are. Other text is returned unchanged. */
export function indented(json) {
  try {
    JSON.parse(json);
  } catch {
    return json;
  }
  let depth = 0;
  const line = (step) => `\n${"  ".repeat((depth += step))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*}|\[\s*]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") return token + line(1);
    if (token === "}" || token === "]") return line(-1) + token;
    if (token === ",") return token + line(0);
    return token === ":" ? ": " : token.trim();
  });
}
