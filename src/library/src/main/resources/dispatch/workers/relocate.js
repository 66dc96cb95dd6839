// Behind a proxy, the links of the first page can miss the console's files. This script then goes to an address that has them.
const home = document.querySelector("#home").href;
// A proxy has renamed the console, and the address lacks its slash
const withSlash = location.origin + location.pathname.replace(/\/?$/, "/");
// A proxy has given only this page another address, and publishes the console under its own path
const ownPath = document.querySelector("#relocate").dataset.ownPath;

const withFiles = (address) => import(new URL("files/workers/api.js", address)).then(() => address);

withFiles(home).catch(async () => {
  const address = await withFiles(withSlash).catch(() => withFiles(new URL(ownPath, location.href)));
  location.replace(address + location.search + location.hash);
});
