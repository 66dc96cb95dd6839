// Erases one worker, the selected ones, or all that match, and says what came of it
import { perform, prepare } from "./actions.js";
import { findWorker, get, pathOf, post, queryOf } from "./api.js";
import { MAX_ENDED, count, matching, number, workersIn } from "./texts.js";

/** The store keeps an ended worker at least this long, even if the lists no longer show it. */
const MIN_KEPT_MILLIS = 3_600_000;
const DATA = "attempts, messages, dead letters and idempotency keys";
const LIMITS = "Logs, backups and messages to other workers stay. This cannot be undone.";

/** Counts the matching workers. The answer also has the time of the instance, as `until`. */
async function survey(kind, filter) {
  const { page, until } = await get(pathOf(kind.name) + queryOf({ ...filter, size: 1 }));
  return { total: page.totalElements, until };
}

/** Spares the workers that have enlisted after `until`. Returns the number of names under which something was kept. */
const erase = async (kind, body, until, atMost) => (await post(`${pathOf(kind.name)}/erase${queryOf({ until, atMost })}`, body)).workers;

const effectOnMany = (someLive) => `This deletes their states, ${DATA}.${someLive ? " Living workers end." : ""}`;

const outcome = (erased, warning) => [erased ? `Erased the data of ${count(erased, "worker")}.` : "Nothing was erased.", warning];

/** `worker` is the one on the page, if any. `erased` gets the namesake, if one was spared. */
export const eraseWorker = (kind, name, worker, erased) => prepare(async () => {
  const until = worker?.enlistedAt ?? (await survey(kind, { prefix: name })).until;
  let effect = "This deletes what is still kept under this name, such as dead letters and idempotency keys.";
  if (worker) effect = `This ${worker.ended ? "deletes the worker’s" : "ends the worker, and deletes its"} state, ${DATA}.`;
  return {
    verb: "Erase",
    description: `“${name}”`,
    consequence: `${effect} ${LIMITS}`,
    subjects: "data",
    async send() {
      const wasKept = await erase(kind, { names: [name] }, until);
      const namesake = wasKept ? undefined : await findWorker(kind.name, name);
      erased(namesake);
      if (wasKept) return [`Erased “${name}”.`, ""];
      return ["", namesake ? `A new worker has taken the name “${name}”, so it was not erased.` : `Nothing was kept under the name “${name}”.`];
    },
  };
});

export const eraseSelected = (kind, { description, bodies, guard, ended, total, terminated }) => perform({
  verb: "Erase",
  description,
  consequence: `${effectOnMany(!ended)} ${LIMITS}`,
  subjects: "workers",
  async send() {
    let erased = 0;
    // A living worker can have the name of a listed ended one
    for (const body of bodies) erased += await erase(kind, ended ? { ...body, status: "ended" } : body, guard().until);
    terminated();
    return outcome(erased, erased < total ? `Skipped ${number(total - erased)}: nothing was kept, or a new worker has taken the name.` : "");
  },
});

/** A list shows either living or ended workers, but a filter without a status erases both. So this counts them first. */
export const eraseMatching = (kind, filter) => prepare(async () => {
  const { status, cause, search, state } = filter;
  const [living, ended] = await Promise.all([
    status !== "ended" && survey(kind, filter),
    (status === "ended" || !(status || cause)) && survey(kind, { status: "ended", search, state }),
  ]);
  const conditions = Object.entries(filter).filter(([, value]) => value);
  const counts = [
    living && (ended ? `${number(living.total)} living` : workersIn(kind, status, living.total)),
    ended && (ended.total >= MAX_ENDED ? "at least " : "") + count(ended.total, "ended worker"),
  ];
  return {
    verb: "Erase",
    description: (conditions.length ? "" : `everything in ${kind.name}: `) + counts.filter(Boolean).join(" and ") + matching(filter),
    consequence: [
      effectOnMany(living.total),
      living && ended && !state && `Dead letters and keys that have outlived their workers are deleted too${search && ", if the name matches"}.`,
      ended && kind.keepEndedMillis < MIN_KEPT_MILLIS && "It includes ended workers that are still stored, but no longer listed or counted.",
      !living && "Living workers stay.",
      !ended && "Workers that have already ended stay.",
      LIMITS,
    ].filter(Boolean).join(" "),
    subjects: "workers",
    async send() {
      // While the dialog is open, states change. An outage that begins then must not erase all workers
      const atMost = living && (status || cause || state) ? String(living.total) : "";
      const erased = await erase(kind, conditions.length ? Object.fromEntries(conditions) : { all: true }, (living || ended).until, atMost);
      return outcome(erased, erased ? "" : "Nothing that matches was kept.");
    },
  };
});
