/* The known centers by origin. They are read from the page's meta elements and links. */
const UNKNOWN_CITY = "Another center";
const EXPIRY = 10 * 60 * 1000;

/** City and time of the last sighting, by origin. */
const centers = new Map();
let token = "";

/** Where other centers may be: the known ones, and the published ports. */
export function otherOrigins() {
  const published = publishedPorts().map((port) => `${location.protocol}//${location.hostname}:${port}`);
  return [...new Set([...centers.keys(), ...published])].filter((origin) => origin !== location.origin);
}

export function cityAt(origin) {
  return centers.get(origin)?.city ?? UNKNOWN_CITY;
}

/** A center with a loopback address, or with the address of this center, is reached through the host name of this page. */
function reachable(url) {
  const address = new URL(url);
  const self = document.querySelector("meta[name=dispatch-center][data-self=true]")?.content;
  const here = /^[\d.]+$|^\[/.test(address.hostname) && self && new URL(self).hostname === address.hostname;
  if (here || /^(localhost|127\.[\d.]+|\[::1\])$/.test(address.hostname)) address.hostname = location.hostname;
  return address.origin;
}

/** The ports of this host on which centers may be published. */
export function publishedPorts() {
  const [first, last] = document.querySelector("meta[name=dispatch-published]")?.content.split("-").map(Number) ?? [1, 0];
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

function note(origin, city) {
  centers.set(origin, { city, seenAt: performance.now() });
}

/** Reads the centers of a page that has just been loaded. */
export function readPage() {
  // The own center last: behind a proxy, all have the same origin
  const metas = [...document.querySelectorAll("meta[name=dispatch-center]")];
  for (const meta of metas.sort((a, b) => (a.dataset.self === "true") - (b.dataset.self === "true"))) {
    note(meta.dataset.self === "true" ? location.origin : reachable(meta.content), meta.dataset.city);
  }
  readLinks();
}

/** Reads the links to centers that the page shows now, and forgets centers that have had no link for ten minutes. */
export function readLinks() {
  for (const link of document.querySelectorAll('#centers h3 a[href^="http"], #known-centers a')) {
    const origin = reachable(link.getAttribute("href"));
    const known = cityAt(origin);
    note(origin, known === UNKNOWN_CITY ? link.textContent.trim() : known);
  }
  for (const [origin, { seenAt }] of centers) {
    if (origin !== location.origin && performance.now() - seenAt > EXPIRY) centers.delete(origin);
  }
}

/** A center answers, but this browser has no login there. */
export class LoginNeeded extends Error {
  constructor(origin) {
    super(`${origin} needs a login`);
    this.origin = origin;
  }
}

/** Resolves if a center answers before the signal, and lets this browser read. */
export async function ask(origin, signal) {
  // By the CSRF token, another center recognizes a page of its cluster
  token = document.querySelector("input[name=_csrf]")?.value ?? token;
  const query = origin === location.origin ? "" : `?_csrf=${encodeURIComponent(token)}`;
  const answer = await fetch(`${origin}/ws${query}`, { credentials: "include", signal });
  if (answer.status === 401) throw new LoginNeeded(origin);
  if (!answer.ok) throw new Error(`${origin} answers with status ${answer.status}`);
}

for (const type of ["pointerdown", "click", "auxclick"]) {
  document.addEventListener(
    type,
    ({ target }) => {
      const link = target.closest('#centers h3 a[href^="http"]');
      if (link) link.href = reachable(link.href);
    },
    true,
  );
}
