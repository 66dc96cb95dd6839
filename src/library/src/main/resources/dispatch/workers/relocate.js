// Behind a proxy, the links of a page can miss the console's files. This script then goes to an address that has them.
const here = location.origin + location.pathname;
// For a proxy that renames the console, if the address lacks its slash
const withSlash = here.replace(/\/?$/, "/");
// The overview, for a proxy that moves only this page and also publishes the console under its own path
const ownPath = new URL("../../", document.querySelector("#own-path").src).href;

const hasFiles = (address) => import(new URL("files/workers/api.js", address)).then(() => true, () => false);
const opensAnotherPage = (address) =>
  fetch(address).then((page) => page.ok && page.url.split("?")[0] !== here, () => false);

async function relocate() {
  if (await hasFiles(document.querySelector("#home").href)) return;
  for (const address of [withSlash, ownPath]) {
    // An address that leads to this page again would start an endless loop
    if (await hasFiles(address) && await opensAnotherPage(address)) {
      location.replace(address + location.search + location.hash);
      return;
    }
  }
  console.error("Found no address with the files of the console");
}

relocate();
