// Sets the theme before the page is painted. This is a classic script, because a module would run too late.
(() => {
  try {
    const chosen = localStorage.getItem('aitta-theme');
    if (chosen === 'light' || chosen === 'dark') {
      document.documentElement.dataset.theme = chosen;
    }
  } catch {
    // Without storage, the system's theme is used.
  }
})();
