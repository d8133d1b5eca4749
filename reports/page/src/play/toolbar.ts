// The top of the page: which scenario, and the ways to take it along.

import { button, copy, h } from '../dom';
import { of_file, type Chosen } from './choice';
import type { Catalogue, Outline } from './protocol';

const BY_HAND = 'Copy it from here: ';
const REFUSED = 'The scenario has errors, or is still loading.';

function scenario_list(chosen: Chosen, { scenarios }: Catalogue): HTMLElement {
  const own = h('option', { value: '', disabled: true });
  const select = h(
    'select',
    { 'aria-label': 'scenario', onchange: () => chosen.set(of_file(select.value), true) },
    own,
  );
  const folders = new Map<string, HTMLElement>();
  for (const { file, about } of scenarios) {
    const [, label = 'base', name] = /^builtin:(?:(.*)\/)?(.*)\.yaml$/.exec(file)!;
    if (label === 'maelstrom' || label === 'servers') continue; // they wait for a program
    if (!folders.has(label)) folders.set(label, select.appendChild(h('optgroup', { label })));
    folders
      .get(label)!
      .append(
        h('option', { value: file, title: about }, label === 'base' ? name : `${label}/${name}`),
      );
  }
  const follow = (): void => {
    const { file, text } = chosen.now;
    const listed = scenarios.some((each) => each.file === file);
    own.text = listed ? `${file.split('/').pop()}, edited` : file;
    own.hidden = listed && text === null;
    select.value = own.hidden ? file : '';
  };
  chosen.listen(follow);
  follow();
  return select;
}

function save(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/yaml' }));
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export function toolbar(chosen: Chosen, catalogue: Catalogue) {
  // Only what the page has accepted leaves it: a scenario in a link may name a program to start.
  let outline: Outline | null = null;
  const said = h('p', { class: 'said', role: 'status' });
  chosen.listen(() => {
    outline = null;
    said.textContent = '';
  });
  const action = (name: string, act: () => string | Promise<string>): HTMLElement => {
    const element = button(name, async () => (said.textContent = await act()));
    element.addEventListener(
      'blur',
      () => said.textContent.startsWith(BY_HAND) || said.replaceChildren(),
    );
    return element;
  };
  const copied = async (text: string, words: string): Promise<string> =>
    (await copy(text)) ? words : BY_HAND + text;
  const actions = [
    action('Copy the link', () => {
      if (!chosen.write()) return 'The scenario is too long for a link: save the file.';
      const local =
        location.protocol === 'file:'
          ? ' To open it, others need this file and the part of the link after #.'
          : '';
      return copied(location.href, `Copied.${local}`);
    }),
    action('Copy the command', () => {
      if (!outline) return REFUSED;
      return copied(
        outline.command,
        `Copied: ${outline.command}${outline.command.includes('.yaml') ? ' (save the file, too)' : ''}`,
      );
    }),
    action('Save the file', () => {
      if (!outline) return REFUSED;
      save(outline.file_name, outline.file_text);
      return `Saved as ${outline.file_name}.`;
    }),
    button('Start over', () => chosen.set(chosen.first, true)),
  ];
  return {
    element: h(
      'div',
      { class: 'toolbar' },
      h(
        'p',
        {},
        h('b', {}, 'rejoin'),
        ' simulates a replicated key-value store. Change any setting to run it again.',
      ),
      scenario_list(chosen, catalogue),
      h('div', { class: 'actions' }, ...actions),
      said,
    ),
    update: (newer: Outline): void => void (outline = newer),
  };
}
