// The first page: the kinds with their counts, and the instances with buttons to drain and resume them
import { report } from "./actions.js";
import { kindUrl, post } from "./api.js";
import { $, $$, reconcile, write } from "./dom.js";
import { TONES, ago, canHave, capital, count, duration, hasMail, number, workersWith } from "./texts.js";

const SHOW_LEFT_MILLIS = 60_000;

/** When this page has last seen each instance, by its name. */
const seenAt = new Map();

export function showKinds(kinds) {
  $("#overview").hidden = false;
  $("#overview").classList.toggle("without-mail", !kinds.some(hasMail));
  reconcile($("#overview tbody"), kinds, (row, kind) => {
    $("a", row).href = kindUrl(kind.name);
    write($("a", row), kind.name);
    for (const link of $$("[data-status]", row)) {
      const { status } = link.dataset;
      const workers = workersWith(kind, status);
      const text = status !== "ended" ? number(workers) : kind.keepEndedMillis ? `Last ${duration(kind.keepEndedMillis)}` : "Not kept";
      link.hidden = !canHave(kind, status);
      link.href = kindUrl(kind.name, { status });
      link.ariaLabel = `${text} ${status || "workers"} in ${kind.name}`;
      link.classList.toggle("note", workers === 0);
      write(link, text, workers && TONES[status]);
    }
    showMail(row, kind);
  });
}

function showMail(row, kind) {
  const show = (link, total, noun, url, tone) => {
    link.hidden = !hasMail(kind);
    link.href = url;
    link.ariaLabel = `${count(total, noun)} in ${kind.name}`;
    link.classList.toggle("note", total === 0);
    write(link, number(total), total && tone);
  };
  show($(".waiting a", row), kind.messages, "waiting message", kindUrl(kind.name, { status: "has-messages" }));
  show($(".dead a", row), kind.deadLetters, "dead letter", `${kindUrl(kind.name)}#dead-letters`, "failure");
  write($(".waiting small", row), kind.oldestMessageAt ? `oldest sent ${ago(kind.oldestMessageAt)}` : "");
}

/** On each page: why this instance may not act, which instances have left, and which cannot use the store. */
export function showWarnings({ instances, warning }) {
  write($("#alone"), warning ?? "", "warning");
  const now = performance.now();
  instances.forEach(({ name }) => seenAt.set(name, now));
  const left = [...seenAt].filter(([, at]) => at < now && now - at < SHOW_LEFT_MILLIS);
  write($("#left"), left.map(([name]) => `${name} has left the cluster.`).join("\n"), "warning");
  const outages = new Set(instances.map(({ store }) => store?.outage).filter(Boolean));
  const names = (outage) => instances.filter(({ store }) => store?.outage === outage).map(({ name }) => name).join(", ");
  write($("#store-away"), [...outages].map((outage) => `${names(outage)}: ${outage}`).join("\n"), "failure");
}

export function showInstances({ instances, others, store }, refresh) {
  $("#instances").hidden = false;
  write($("#store"), store ? `Store: ${store}` : "No store: the workers end with the last instance.");
  const all = [...instances, ...others].map((each) => ({ ...each, label: each.name ?? each.host, name: each.id ?? each.address }));
  reconcile($("#instances tbody"), all, (row, instance) => {
    const cell = (selector, text, tone, note) => {
      write($(selector, row).firstChild, text, tone);
      write($(selector, row).lastChild, note ?? "");
    };
    const { id, host, address, label: name, self, state, share, version, dispatchVersion, mayAct, trouble } = instance;
    cell("th", name, null, [!name.startsWith(host) && host, address, self && "this instance"].filter(Boolean).join(" · "));
    cell(".condition", ...condition(instance));
    cell(".version", version ?? "–", null, dispatchVersion && `Dispatch ${dispatchVersion}`);
    cell(".store", ...saving(instance.store));
    cell(".may-act", ...(mayAct === null ? ["Unknown"] : mayAct ? ["Yes", "success"] : ["No", "failure", trouble]));
    $("meter", row).hidden = !id;
    $("meter", row).value = share ?? 0;
    write($(".share span", row), id ? `${Math.round(share * 100)}%` : "–");

    const verb = state === "ACTIVE" ? "Drain" : "Resume";
    const button = $("button", row);
    write(button, verb);
    button.ariaLabel = `${verb} ${name}`;
    button.hidden = !id || instance.callerOnly || state === "LEAVING" || (instances.length === 1 && verb === "Drain");
    // The second click of a double click could undo the first
    button.onclick = ({ detail }) => detail > 1 ? undefined : post(`instances/${id}/${verb.toLowerCase()}`, {}).then(
      () => report(`Started to ${verb.toLowerCase()} ${name}.`, "success"),
      (problem) => report(problem.message, "failure"),
    ).finally(refresh);
  });
}

function condition({ id, state, callerOnly, answers, startedAt, seenAt }) {
  if (!id) return ["Outside this cluster", "failure", `Split off, crashed or starting; seen ${ago(seenAt)}`];
  const started = startedAt && `started ${ago(startedAt)}`;
  if (!answers) return ["Does not answer", "failure", started];
  if (callerOnly && state === "DRAINED") return ["Caller only", "success", started];
  return [capital(state), state === "ACTIVE" ? "success" : "warning", started];
}

function saving(store) {
  if (!store) return ["–"];
  const { safe, unsaved, lagMillis, rejected, failure, outage, thinned } = store;
  const lag = unsaved ? `${number(unsaved)} unsaved, lag ${duration(lagMillis)}` : "no lag";
  const note = [lag, thinned && "high load, so turns are saved up to 30 s late", rejected && `${count(rejected, "worker")} rejected`, failure].filter(Boolean).join("; ");
  // While a save hangs, nothing counts the unsaved changes
  if (outage) return ["Away", "failure", failure ? note : "does not answer"];
  return !safe ? ["Not safe", "failure", note] : failure ? ["Retrying", "warning", note] : ["Safe", "success", note];
}
