// Runs, pauses, resumes and terminates workers, and says what came of it
import { pathOf, post } from "./api.js";
import { $, enable, isEnabled, write } from "./dom.js";
import { count, retention } from "./texts.js";

const ACTIONS = {
  run: { verb: "Run", done: "Scheduled a turn for", consequence: "Their next turns are due at once. Paused workers are skipped." },
  pause: { verb: "Pause", done: "Paused", consequence: "They take no turns until they are resumed. Running turns end first." },
  resume: { verb: "Resume", done: "Resumed", consequence: "Workers that missed a turn take it at once." },
  terminate: { verb: "Terminate", done: "Terminated", consequence: "A terminated worker takes no more turns. This cannot be undone." },
};

let acting = false;

export const report = (text, tone) => write($("#outcome"), text, tone);

/** Points the buttons at a target: the selected workers, all that match, or one. Without a target, they are hidden. */
export function showActions(kind, target, refresh) {
  $("#actions").hidden = !target;
  if (!target) return;
  for (const button of $("#actions").children) {
    const { action } = button.dataset;
    write(button, target.label(ACTIONS[action].verb));
    enable(button, target.allows?.(action) ?? true);
    button.onclick = () => isEnabled(button) && act(kind, action, target).then(refresh);
  }
}

export async function act(kind, action, target) {
  if (acting) return report("Another action is still under way.", "warning");
  const { verb, done, consequence } = ACTIONS[action];
  const ends = action === "terminate";
  const question = `${verb} ${target.description}?`;
  if ((ends || target.alwaysAsks) && !(await ask(question, ends ? `${consequence} ${retention(kind)}` : consequence, verb))) return;
  acting = true;
  report("Working…");
  let isSent = false;
  try {
    if (ends) await target.requireNoMore?.();
    isSent = true;
    let changed = 0;
    let skipped = 0;
    for (const body of target.bodies) {
      const { workers, skippedPaused = 0 } = await post(`${pathOf(kind.name)}/${action}`, body);
      changed += workers;
      skipped += skippedPaused;
    }
    if (ends) target.terminated?.();
    let reason = changed ? "" : " They have ended, or no longer match.";
    if (skipped) reason = ` Skipped ${count(skipped, "paused worker")}. Resume ${skipped === 1 ? "it" : "them"} first.`;
    report(`${done} ${count(changed, "worker")}.${reason}`, reason ? "warning" : "success");
  } catch (problem) {
    const doubt = isSent && (problem.status === 0 || problem.status >= 500) ? " Some workers may have changed." : "";
    report(`Could not ${action} ${target.description}. ${problem.message}${doubt}`, "failure");
  }
  acting = false;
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
