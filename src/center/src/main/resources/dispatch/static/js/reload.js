/*
 * Loads a page again, once, if one of its scripts or styles could not be loaded. Browsers abort requests when a network of their machine
 * changes, for example when a container starts, and without a script the page would not update itself.
 */
addEventListener(
  "error",
  (event) => {
    const reloaded = performance.getEntriesByType("navigation")[0].type === "reload";
    // errors of scripts that run have the window as target
    if (event.target === window || reloaded) return;
    setTimeout(() => {
      fetch(location.href).then(
        () => location.reload(),
        () => {},
      );
    }, 1000);
  },
  true,
);
