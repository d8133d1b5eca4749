// Makes elements, so that views read as what they show.

type Child = Node | string | null | undefined | false;
type Attributes = Record<string, string | number | boolean | null | undefined | EventListener>;

/** These elements have no markup, or show their text exactly. */
const LITERAL = new Set(['code', 'pre', 'kbd', 'option', 'textarea']);

/** Gives the words between backticks the style of code. Users' values are quoted, and stay whole. */
export function prose(text: string): (Node | string)[] {
  const out: (Node | string)[] = [];
  let from = 0;
  for (const match of text.matchAll(/"(?:[^"\\]|\\.)*"|“[^”]*”|`([^`\n]+)`/g)) {
    if (match[1] === undefined) continue;
    out.push(text.slice(from, match.index), h('code', {}, match[1]));
    from = match.index + match[0].length;
  }
  return [...out, text.slice(from)];
}

/** Text from a user or a program, in which a backtick is only a character. */
export const verbatim = (text: string): Node => document.createTextNode(text);

const has_prose = (element: Element): boolean =>
  element instanceof HTMLElement && !LITERAL.has(element.localName);

function fill<E extends Element>(element: E, attributes: Attributes, children: Child[]): E {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    if (typeof value === 'function') element.addEventListener(name.replace(/^on/, ''), value);
    else element.setAttribute(name, value === true ? '' : String(value));
  }
  for (const child of children) {
    if (typeof child === 'string' && child.includes('`') && has_prose(element))
      element.append(...prose(child));
    else if (child || child === '') element.append(child);
  }
  return element;
}

export function h<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  return fill(document.createElement(tag), attributes, children);
}

export function s<K extends keyof SVGElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: Child[]
): SVGElementTagNameMap[K] {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

/** Draws `root` anew. Who works with keys stays where they were: on what has the same `data-focus`. */
export function redraw(root: Element, draw: () => void): void {
  const active = document.activeElement;
  const name = active && root.contains(active) ? active.getAttribute('data-focus') : null;
  draw();
  if (name === null || document.activeElement === active) return;
  const again = root.querySelector<HTMLElement>(`[data-focus="${CSS.escape(name)}"]`);
  again?.focus({ preventScroll: true });
}

/** `path=value, ...` or `A+B`, which may go on in the next line after each of its parts. */
export const breakable = (text: string): HTMLElement =>
  h('span', {}, ...text.split(/(?<=[=.,/+])/).flatMap((part) => [part, h('wbr')]));

export const button = (text: string, onclick: () => void): HTMLButtonElement =>
  h('button', { type: 'button', class: 'plain', onclick }, text);

/** A command to type, with a button that copies it. */
export function command(text: string): HTMLElement {
  const button = h(
    'button',
    { type: 'button', class: 'copy', 'aria-label': `copy: ${text}` },
    'copy',
  );
  button.addEventListener('click', () => {
    copy(text).then((done) => {
      button.textContent = done ? 'copied' : 'select it';
      setTimeout(() => (button.textContent = 'copy'), 1500);
    });
  });
  return h('span', { class: 'command' }, h('code', {}, text), button);
}

// Pages from file: have no clipboard in some browsers; an old way works there.
export async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const area = h('textarea', { class: 'offstage' });
    area.value = text;
    document.body.append(area);
    area.select();
    const done = document.execCommand('copy');
    area.remove();
    return done;
  }
}

export const clear = (element: Element): void => element.replaceChildren();
