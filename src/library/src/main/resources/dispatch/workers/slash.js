// Runs if the address of the console has no slash at its end. The links of that page repeat the last segment of the
// console's path, so they fail if a proxy has renamed that segment. With the slash, they need no name.
const files = new URL("files/workers/", document.querySelector("#home").href);

import(new URL("api.js", files)).catch((problem) => {
  if (location.pathname.endsWith("/")) throw problem;
  location.replace(`${location.origin}${location.pathname}/${location.search}${location.hash}`);
});
