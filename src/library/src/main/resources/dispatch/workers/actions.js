// Runs, pauses, resumes and terminates workers, and says what came of it
import { pathOf, post, queryOf } from "./api.js";
import { $, enable, isEnabled, write } from "./dom.js";
import { count, nounOf, retention } from "./texts.js";

const ACTIONS = {
  run: { verb: "Run", done: "Scheduled a turn for", consequence: "Their next turns are due at once. Paused workers are skipped." },
  retry: { verb: "Retry", done: "Retried" },
  pause: { verb: "Pause", done: "Paused", consequence: "They take no turns until they are resumed. Running turns end first. New workers still run; to stop those too, pause the whole kind." },
  resume: { verb: "Resume", done: "Resumed", consequence: "Workers that missed a turn take it at once." },
  terminate: { verb: "Terminate", done: "Terminated", consequence: "A terminated worker takes no more turns. This cannot be undone." },
};

/** To resume a worker that gave up is to retry its turn. */
const RETRY = { ...ACTIONS.retry, consequence: "They are resumed, and their turns get all their attempts again." };

const wordsFor = (action, target) => (action === "resume" && target.gaveUp ? RETRY : ACTIONS[action]);

let acting = false;

export const report = (text, tone) => write($("#outcome"), text, tone);

/** Points the buttons at a target: the selected workers, all that match, or one. Without a target, they are hidden. */
export function showActions(kind, target, refresh) {
  $("#actions").hidden = !target;
  if (!target) return;
  for (const button of $("#actions").children) {
    const { action } = button.dataset;
    write(button, target.label(wordsFor(action, target).verb));
    // The application would enlist a terminated job again
    button.hidden = action === "terminate" && kind.recurring;
    enable(button, target.allows?.(action) ?? true);
    button.onclick = () => isEnabled(button) && act(kind, action, target).then(refresh);
  }
}

export function act(kind, action, target) {
  const { verb, done, consequence } = wordsFor(action, target);
  const ends = action === "terminate";
  const messages = kind.receives ? " Waiting messages become dead letters." : "";
  async function send() {
    let changed = 0;
    let skipped = 0;
    for (const body of target.bodies) {
      const { workers, skippedPaused = 0 } = await post(`${pathOf(kind.name)}/${action}${queryOf(target.guard?.(action) ?? {})}`, body);
      changed += workers;
      skipped += skippedPaused;
    }
    if (ends) target.terminated?.();
    let warning = changed ? "" : "They have ended, or no longer match.";
    if (skipped) warning = `Skipped ${count(skipped, `paused ${nounOf(kind)}`)}. Resume ${skipped === 1 ? "it" : "them"} first.`;
    if (skipped && kind.gaveUp && action === "run") warning += " The filter “Gave up” retries those that Dispatch itself has paused.";
    return [`${done} ${count(changed, nounOf(kind))}.`, warning];
  }
  return perform({
    verb,
    description: target.description,
    consequence: ends ? `${consequence}${messages} ${retention(kind)}` : target.alwaysAsks && consequence,
    subjects: `${nounOf(kind)}s`,
    send,
  });
}

/** Runs one action at a time. An action with a consequence asks first. `send` returns what it has done, and a warning that may be empty. */
export async function perform({ verb, description, consequence, subjects, send }) {
  if (acting) return report("Another action is still under way.", "warning");
  if (consequence && !(await ask(`${verb} ${description}?`, consequence, verb))) return;
  acting = true;
  report("Working…");
  try {
    const [done, warning] = await send();
    report(`${done} ${warning}`.trim(), warning ? "warning" : "success");
  } catch (problem) {
    const doubt = problem.status === 0 || problem.status >= 500 ? ` Some ${subjects} may have changed.` : "";
    report(`Could not ${verb.toLowerCase()} ${description}. ${problem.message}${doubt}`, "failure");
  }
  acting = false;
}

/** Performs an action whose question needs an answer of the instance. `load` returns the argument of {@link perform}. */
export async function prepare(load) {
  if (acting) return report("Another action is still under way.", "warning");
  acting = true;
  report("Checking…");
  const action = await load().catch((problem) => report(`Nothing was changed. ${problem.message}`, "failure"));
  acting = false;
  if (!action) return;
  report("");
  return perform(action);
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

$("#dismiss").onclick = () => report("");
