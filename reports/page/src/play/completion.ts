// What may stand at the end of a scenario's text so far, by the JSON Schema that editors use.

export interface Schema {
  $ref?: string;
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  definitions?: Record<string, Schema>;
  type?: string | string[];
  enum?: unknown[];
  const?: unknown;
  examples?: unknown[];
  description?: string;
}

const ITEM = '-';

/** The keys and list items that are open at the end of `text`. It is unfinished there, which no
 *  parser takes kindly: so this goes by indentation and brackets alone. */
export function place_of(text: string): { path: string[]; wants: 'key' | 'value' | 'either' } {
  const block: { column: number; step: string }[] = [];
  const flow: { bracket: string; key: string | null }[] = [];
  const lines = text.split('\n');
  let last = '';
  lines.forEach((whole, i) => {
    const line = whole.replace(/"[^"]*"|'[^']*'/g, 'x').replace(/(^|\s)#.*/, '');
    if (line.trim() === '' && i < lines.length - 1) return;
    last = '';
    const column = line.search(/\S|$/);
    // The items of a list may stand right below its key.
    const closes = (open: (typeof block)[0]): boolean =>
      open.column > column ||
      (open.column === column && (open.step === ITEM || line[column] !== ITEM));
    while (!flow.length && block.length && closes(block.at(-1)!)) block.pop();
    for (const { 0: token, index } of line.matchAll(
      /[\w-]+:(?= |$)|(?<=^[ -]*)-(?= |$)|[{}[\],]/g,
    )) {
      last = token;
      const inner = flow.at(-1);
      if ('{['.includes(token)) flow.push({ bracket: token, key: null });
      else if ('}]'.includes(token)) flow.pop();
      else if (inner) inner.key = token === ',' ? null : token.slice(0, -1);
      else if (token !== ',') block.push({ column: index, step: token.replace(':', '') });
    }
  });
  const path = block.map((open) => open.step);
  for (const { bracket, key } of flow)
    path.push(...(bracket === '[' ? [ITEM] : []), ...(key ? [key] : []));
  return {
    path,
    wants: last.endsWith(':')
      ? 'value'
      : path.at(-1) === ITEM && flow.at(-1)?.bracket !== '{'
        ? 'either'
        : 'key',
  };
}

export interface Offer {
  label: string;
  /** What is put in. */
  apply: string;
  info?: string;
}

/** For the word that follows `text`. `builtins` are what `extends` may name. */
export function offers(root: Schema, text: string, builtins: string[]): Offer[] {
  const forms = (schema: Schema | boolean | undefined): Schema[] => {
    if (typeof schema !== 'object') return [];
    const named = schema.$ref ? root.definitions?.[schema.$ref.split('/').pop()!] : undefined;
    return [schema, ...[named, schema.allOf, schema.anyOf, schema.oneOf].flat().flatMap(forms)];
  };
  const { path, wants } = place_of(text);
  if (path.join() === 'extends') return builtins.map((label) => ({ label, apply: label }));
  let here = forms(root);
  for (const step of path)
    here = here.flatMap((each) =>
      forms(
        step === ITEM
          ? each.items
          : (each.properties?.[step.replaceAll('_', '-')] ?? each.additionalProperties),
      ),
    );
  const out = new Map<string, Offer>();
  for (const schema of wants === 'value' ? [] : here)
    for (const [label, value] of Object.entries(schema.properties ?? {}))
      out.set(label, {
        label,
        apply: `${label}: `,
        info: forms(value).find((each) => each.description)?.description,
      });
  for (const schema of wants === 'key' ? [] : here) {
    const flags = [schema.type].flat().includes('boolean') ? [true, false] : [];
    for (const value of [schema.enum, schema.const, schema.examples, flags].flat()) {
      if (value === undefined || typeof value === 'object') continue;
      const label = String(value);
      out.set(label, { label, apply: label, info: out.get(label)?.info });
    }
  }
  return [...out.values()];
}
