// What is wrong with the page that is open, for those who cannot see it, or see it on a phone: a list of
// sentences. Run by the tests within the page, which has axe-core.
async () => {
  const faults = [];
  const found = await window.axe.run({ exclude: ['.stale main'] }, {
    resultTypes: ['violations'],
    rules: { 'target-size': { enabled: true } },
  });
  for (const { id, nodes } of found.violations ?? []) {
    faults.push(...nodes.map((node) => `${id}: ${node.html.slice(0, 200)} ${node.failureSummary}`));
  }
  if (document.documentElement.scrollWidth > innerWidth) {
    faults.push(...[...document.querySelectorAll('body *')]
      .filter((element) => element.getBoundingClientRect().right > innerWidth + 1 && !element.closest('.scroll, pre, .unseen'))
      .slice(0, 5).map((element) => `wider than the screen: ${element.outerHTML.slice(0, 200)}`));
  }
  return faults;
}
