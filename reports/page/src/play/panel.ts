// Where things are changed: by controls, as text, or by a search; and the list of what was changed.

import { button, h, redraw, prose } from '../dom';
import type { Chosen } from './choice';
import { controls } from './controls';
import { editor } from './editor';
import type { Catalogue, Outline, Problem } from './protocol';
import { Seeds } from './seeds';

/** Each can be taken back, also when the scenario is refused and has no controls. */
function changes(chosen: Chosen): HTMLElement {
  const element = h('div', { class: 'changes', role: 'group', 'aria-label': 'changes' });
  const follow = (): void => {
    const chips = chosen.now.changes.map(([path, value]) =>
      h(
        'button',
        {
          type: 'button',
          'aria-label': `revert ${path}=${value}`,
          'data-focus': 'change',
          onclick: () => chosen.change(path, null),
        },
        `${path}=${value} ×`,
      ),
    );
    redraw(element, () => element.replaceChildren(...chips));
  };
  chosen.listen(follow);
  follow();
  return element;
}

export function panel(module: WebAssembly.Module, chosen: Chosen, catalogue: Catalogue) {
  let outline: Outline | null = null;
  let problems: Problem[] = [];
  let text: ReturnType<typeof editor> | undefined;
  const sliders = controls(chosen, catalogue);
  const notes = h('p', { class: 'note' });
  const fold_in = h(
    'p',
    { class: 'note', hidden: true },
    'The changes listed below override this text. ',
    button(
      'Apply them to the text',
      () => outline && chosen.set({ ...chosen.now, text: outline.file_text, changes: [] }, true),
    ),
  );
  const sheets = {
    Controls: sliders.element,
    Text: h(
      'div',
      { class: 'source' },
      h('p', { class: 'note' }, 'Ctrl + space shows completions.'),
      fold_in,
    ),
    Seeds: new Seeds(module, chosen).element,
  };
  type Name = keyof typeof sheets;
  const tabs = (Object.keys(sheets) as Name[]).map((name) =>
    h('button', { type: 'button', onclick: () => open(name) }, name),
  );
  const fold = h('button', {
    type: 'button',
    class: 'fold',
    onclick: () => unfold(element.matches('.folded')),
  });
  const element = h(
    'aside',
    { class: 'panel' },
    h('nav', { 'aria-label': 'ways to change the scenario' }, ...tabs, fold),
    h('div', { class: 'sheets' }, ...Object.values(sheets), notes),
    changes(chosen),
  );

  function unfold(shown: boolean): void {
    element.classList.toggle('folded', !shown);
    fold.textContent = shown ? 'hide ↓' : 'show ↑';
  }
  function open(name: Name): void {
    unfold(true);
    element.dataset.sheet = name;
    for (const tab of tabs) {
      sheets[tab.textContent as Name].hidden = tab.textContent !== name;
      if (tab.textContent === name) tab.setAttribute('aria-current', 'true');
      else tab.removeAttribute('aria-current');
    }
    if (name === 'Text') (text ??= editor(sheets.Text, chosen, catalogue)).mark(problems);
  }
  open('Controls');
  chosen.listen(() => (outline = null));

  function mark(found: Problem[]): void {
    problems = found;
    if (problems.length) sliders.refused();
    text?.mark(problems);
    fold_in.hidden = !outline || chosen.now.changes.length === 0;
  }
  return {
    element,
    mark,
    update(newer: Outline): void {
      outline = newer;
      sliders.update(outline);
      notes.replaceChildren(...prose(outline.notes.map((note) => `Note: ${note}.`).join(' ')));
      mark([]);
    },
  };
}
