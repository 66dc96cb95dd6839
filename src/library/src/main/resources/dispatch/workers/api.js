// Calls the API of workers

/** The address of the console, with a slash at its end. */
export const base = new URL("../../", import.meta.url);

const TIMEOUT_MILLIS = 15_000;
const csrf = document.querySelector("meta[name=csrf]");
const cache = new Map();
let clockOffset = 0;

/** The time at the instance: a wrong clock in the browser must not make workers look late. */
export const now = () => Date.now() + clockOffset;

/** A failed call; its status is 0 if there was no answer. */
export class Problem extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** The path of a kind or a worker, for pages and for the API. Browsers and proxies change some names in a path; these go into the query. */
export function pathOf(kind, name) {
  const path = `workers/${encodeURIComponent(kind)}`;
  if (name === undefined) return path;
  return `${path}/${/^\.{1,2}$|[/\\;%?#]/.test(name) ? "?name=" : ""}${encodeURIComponent(name)}`;
}

/** The address of the page of a kind, with the parameters that are set. */
export const kindUrl = (kind, parameters = {}) => new URL(pathOf(kind) + queryOf(parameters), base);

export const workerUrl = (kind, name) => new URL(pathOf(kind, name), base);

export function queryOf(parameters) {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)));
  return query && `?${query}`;
}

/** Reuses an answer for the given time, or until the next change. */
export async function get(path, keepMillis = 0) {
  for (const [key, { until }] of cache) if (until <= performance.now()) cache.delete(key);
  if (!cache.has(path)) {
    const entry = { until: Infinity, answer: call(path, {}) };
    entry.answer.then(() => (entry.until = performance.now() + keepMillis), () => (entry.until = 0));
    cache.set(path, entry);
  }
  return cache.get(path).answer;
}

/** The living or ended worker of a name; undefined if there is none. */
export function findWorker(kind, name) {
  const path = pathOf(kind, name);
  return get(`${path}${path.includes("?") ? "&" : "?"}ended=true`).catch((problem) => {
    if (problem.status !== 404) throw problem;
  });
}

export async function post(path, body) {
  const send = (token) => call(path, {
    method: "POST",
    body: JSON.stringify(body),
    headers: { "Content-Type": "application/json", ...(token && { [csrf.dataset.header]: token }) },
  });
  try {
    return await send(csrf.content);
  } catch (problem) {
    // With csrf.spa(), Spring Security expects the token of its cookie in the header
    const cookie = document.cookie.match(/(?:^|; )XSRF-TOKEN=([^;]+)/)?.[1];
    if (problem.status !== 403 || !cookie || !csrf.content) throw problem;
    return await send(cookie);
  } finally {
    cache.clear();
  }
}

async function call(path, options) {
  let answer, text;
  try {
    answer = await fetch(new URL(`api/${path}`, base), {
      ...options,
      // With X-Requested-With, Spring Security neither asks for a password nor returns to this address after a login
      headers: { Accept: "application/json", "X-Requested-With": "XMLHttpRequest", ...options.headers },
      redirect: "manual",
      signal: AbortSignal.timeout(TIMEOUT_MILLIS),
    });
    text = await answer.text();
  } catch {
    throw new Problem(0, "The instance does not answer.");
  }
  if (answer.type === "opaqueredirect" || answer.status === 401) {
    throw new Problem(401, "You are logged out. Reload the page to log in.");
  }
  // The header counts whole seconds, so a small offset means nothing
  const offset = Date.parse(answer.headers.get("Date")) + 500 - Date.now();
  clockOffset = Math.abs(offset) > 2_000 ? offset : 0;
  const body = parse(text, path.startsWith("workers/"));
  if ((answer.ok && body) || answer.status === 202 || answer.status === 204) return body;
  const fallback = answer.status === 403
    ? "The application denies this. Reload the page if your login has changed"
    : `The instance answered with status ${answer.status}`;
  throw new Problem(answer.status, String(body?.detail ?? fallback).replace(/\.?$/, "."));
}

function parse(text, hasStates) {
  // A state can hold numbers with more digits than JavaScript has
  const exact = (key, value, context) =>
    typeof value === "number" && JSON.rawJSON && String(value) !== context.source ? JSON.rawJSON(context.source) : value;
  try {
    return JSON.parse(text, hasStates ? exact : undefined);
  } catch {
    return undefined;
  }
}
