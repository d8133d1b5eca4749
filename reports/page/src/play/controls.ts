// The controls of a scenario, as the simulator has listed them, and the choice of strategies.

import { h, prose } from '../dom';
import { changed, value_of, type Chosen } from './choice';
import { field, type Field } from './field';
import { HOLE, type Catalogue, type Control, type Group, type Outline } from './protocol';

const GROUPS_MAX = 100; // of a section; a generated timeline may have thousands of steps
const NOTHING = ' '; // no strategy has this name

/** Its elements stay while it has the same controls, so that a slider can be held. */
function section(title: string, open: boolean, chosen: Chosen, note = '') {
  const summary = h('summary', {}, title);
  const element = h('details', { open, hidden: true }, summary);
  let shape = '';
  let rows: { says: HTMLElement; fields: Field[] }[] = [];
  function update(all: Group[]): void {
    const groups = all.slice(0, GROUPS_MAX);
    const names = groups.map((group) => [group.title, group.controls.map((c) => c.path + c.name)]);
    const now = JSON.stringify([chosen.now.file, names]);
    if (now !== shape) {
      shape = now;
      element.hidden = groups.length === 0;
      element.replaceChildren(summary);
      rows = groups.map((group) => {
        const says = h('span');
        const fields = group.controls.map((each) => field(each, group.title, chosen));
        if (group.title) element.append(h('p', { class: 'owner' }, h('b', {}, group.title), says));
        element.append(...fields.map((each) => each.element));
        return { says, fields };
      });
      if (note) element.append(h('p', { class: 'note' }, note));
      if (all.length > GROUPS_MAX)
        element.append(h('p', { class: 'note' }, 'Edit the other steps in the Text tab.'));
    }
    groups.forEach((group, i) => {
      rows[i].says.replaceChildren(...prose(group.says));
      group.controls.forEach((control, j) => rows[i].fields[j].update(control));
    });
  }
  return { element, update, fields: () => rows.flatMap((row) => row.fields) };
}

/** A list of strategies after the options `first`, which are a value and its words each. */
function strategies(
  name: string,
  first: [string, string][],
  lists: Record<string, Record<string, string>>,
  set: (value: string) => void,
) {
  // For what a link or a second mechanism has made of it.
  const other = h('option', { hidden: true });
  const select = h(
    'select',
    { 'aria-label': name, onchange: () => set(select.value) },
    ...first.map(([value, words]) => h('option', { value }, words)),
    ...Object.entries(lists).map(([label, list]) =>
      h(
        'optgroup',
        { label },
        ...Object.entries(list).map(([each, title]) => h('option', { title }, each)),
      ),
    ),
    other,
  );
  return {
    element: h('div', { class: 'field' }, h('span', {}, name), select),
    select,
    show(value: string): void {
      other.text = value;
      select.value = value;
    },
  };
}

function strategy(chosen: Chosen, { mechanisms, presets }: Catalogue) {
  const { none: _, ...joinable } = mechanisms;
  const parts = (): string[] => (value_of(chosen.now, 'sync') ?? '').split('+');
  const own: [string, string] = ['', 'as in the scenario'];
  const sync = strategies('sync', [own], { mechanisms, presets }, (name) =>
    chosen.change('sync', name || null),
  );
  const second = strategies(
    'together with',
    [['', 'nothing']],
    { mechanisms: joinable },
    (name) => {
      const [first, ...gone] = parts();
      const { changes } = gone.reduce(
        (all, each) => changed(all, `sync.${each}`, null),
        chosen.now,
      );
      const sync = first + (name && `+${name}`);
      // In its place: the parameters of the first stay.
      chosen.edit({ changes: changes.map(([path, was]) => [path, path === 'sync' ? sync : was]) });
    },
  );
  const versus = strategies(
    'compare with',
    [[NOTHING, 'nothing'], own],
    { mechanisms, presets },
    (name) => chosen.edit({ versus: name === NOTHING ? null : name }),
  );
  const says = h('p', { class: 'note' });
  const follow = (): void => {
    const [first, ...rest] = parts();
    sync.show(first);
    second.show(rest.join('+'));
    second.element.hidden = first === '' || first === 'none';
    versus.show(chosen.now.versus ?? NOTHING);
  };
  chosen.listen(follow);
  follow();
  const element = h(
    'details',
    { open: true },
    h('summary', {}, 'How replicas catch up'),
    sync.element,
    says,
    second.element,
    versus.element,
  );
  return {
    element,
    update({ groups, system }: Outline): void {
      element.hidden = system !== '';
      const used = groups.filter((group) => group.section === 'sync');
      const text = used.length
        ? `${used.map((group) => `${group.title}: ${group.says}`).join('. ')}.`
        : 'Missed writes are never repaired. Choose rejoin-sync or merkle to repair them.';
      says.replaceChildren(...prose(text));
    },
  };
}

const seed_control = (value: string): Control => ({
  name: 'seed',
  help: 'determines every delay and every random fault',
  type: 'text',
  value,
  choices: [],
  path: 'seed',
  form: HOLE,
});

export function controls(chosen: Chosen, catalogue: Catalogue) {
  const strategy_part = strategy(chosen, catalogue);
  const sections = {
    sync: section('Strategy parameters', false, chosen),
    timeline: section(
      'Steps',
      true,
      chosen,
      '“at” is measured from the start, and “after” from the previous step. “when quiet” waits until nothing has changed for the given time.',
    ),
    nemesis: section('Random faults', false, chosen),
    cluster: section('Cluster', true, chosen),
    network: section('Network', true, chosen),
  };
  const seed = field(seed_control(''), '', chosen);
  const expect = h('input', {
    type: 'checkbox',
    onchange: () => chosen.set({ ...chosen.now, expect: expect.checked }),
  });
  return {
    element: h(
      'div',
      { class: 'controls' },
      strategy_part.element,
      ...Object.values(sections).map((each) => each.element),
      h(
        'details',
        { open: true },
        h('summary', {}, 'Run'),
        seed.element,
        h('label', { class: 'check' }, expect, 'use the scenario’s expectations for the verdict'),
      ),
    ),
    refused(): void {
      for (const each of [seed, ...Object.values(sections).flatMap((part) => part.fields())])
        each.refused();
    },
    update(outline: Outline): void {
      strategy_part.update(outline);
      for (const [name, part] of Object.entries(sections))
        part.update(outline.groups.filter((group) => group.section === name));
      seed.update(seed_control(outline.seed));
      expect.checked = chosen.now.expect;
    },
  };
}
