// Behind a proxy, the links to the console's files can break. This script then redirects to an address where they work.
const here = location.origin + location.pathname;
// The address to try if a proxy renames the console and the user left out the trailing slash
const withSlash = here.replace(/\/?$/, "/");
// The address to try if a proxy publishes this page elsewhere, but the rest of the console under its original path
const originalAddress = new URL("../../", document.querySelector("#own-path").src).href;

const hasFiles = (address) => import(new URL("files/workers/api.js", address)).then(() => true, () => false);
const opensAnotherPage = (address) =>
  fetch(address).then((page) => page.ok && page.url.split("?")[0] !== here, () => false);

async function relocate() {
  if (await hasFiles(document.querySelector("#home").href)) return;
  for (const address of [withSlash, originalAddress]) {
    // An address that leads to this page again would start an endless loop
    if (await hasFiles(address) && await opensAnotherPage(address)) {
      location.replace(address + location.search + location.hash);
      return;
    }
  }
  console.error("Found no address with the files of the console");
}

// The page links to this script twice, and both links may work
if (!window.relocateStarted) {
  window.relocateStarted = true;
  relocate();
}
