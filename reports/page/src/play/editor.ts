// The scenario as text, in CodeMirror: with completion, and the simulator's complaints in their place.
// Tab leaves it, so that nobody is caught in it.

import { autocompletion, type CompletionSource } from '@codemirror/autocomplete';
import { history, historyKeymap, standardKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { syntaxHighlighting } from '@codemirror/language';
import { lintGutter, setDiagnostics, type Diagnostic } from '@codemirror/lint';
import type { Text } from '@codemirror/state';
import { EditorView, keymap, lineNumbers } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import type { Chosen } from './choice';
import { offers, type Schema } from './completion';
import type { Catalogue, Problem } from './protocol';

/** scenarios/schema.json, put here by scripts/playground.mjs. */
declare const SCHEMA_JSON: string;

function completion(builtins: string[]): CompletionSource {
  const schema: Schema = JSON.parse(SCHEMA_JSON);
  return (context) => {
    const word = context.matchBefore(/builtin:[\w/.-]*|(\w[\w-]*)?/)!;
    if (context.matchBefore(/#.*/) || (word.text === '' && !context.explicit)) return null;
    const options = offers(schema, context.state.sliceDoc(0, word.from), builtins);
    // Enter after a whole value is for the next line.
    return options.some(({ apply }) => apply === word.text) && !context.explicit
      ? null
      : { from: word.from, options };
  };
}

/** Marks the word at its place. */
function diagnostic(problem: Problem, text: Text): Diagnostic {
  const line = text.line(Math.min(problem.line, text.lines));
  const column = [...line.text].slice(0, Math.max(0, problem.column - 1)).join('').length;
  const from = line.from + column;
  return {
    from,
    to: from + /^.?[^\s,:\]}]*/.exec(line.text.slice(column))![0].length,
    severity: 'error',
    message: `${problem.message}\n${problem.hint}`.trim(),
  };
}

/** A link may name it as shortly as a command does. */
function builtin_named(scenarios: Catalogue['scenarios'], name: string) {
  const path = name.replace(/^builtin:|^scenarios\/|\.yaml$/g, '');
  const ends = (ending: string) => scenarios.find(({ file }) => file.endsWith(`${ending}.yaml`));
  if (/^[^:/]*\.yaml$/.test(name)) return undefined; // a file of one's own
  return ends(`:${path}`) ?? ends(`/${path}`);
}

export function editor(parent: HTMLElement, chosen: Chosen, { scenarios }: Catalogue) {
  const builtin = (): string | undefined => builtin_named(scenarios, chosen.now.file)?.text;
  const text = (): string => chosen.now.text ?? builtin() ?? '';
  let shown = text();
  const extensions = [
    lineNumbers(),
    lintGutter(),
    history(),
    yaml(),
    syntaxHighlighting(classHighlighter),
    autocompletion({ override: [completion(scenarios.map(({ file }) => file))], icons: false }),
    keymap.of([...standardKeymap, ...historyKeymap]),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ 'aria-label': 'the scenario as text' }),
    EditorView.updateListener.of(({ docChanged, state, transactions }) => {
      if (!docChanged || transactions.some((each) => each.isUserEvent('replace'))) return;
      shown = state.doc.toString();
      chosen.edit({ text: shown === builtin() ? null : shown });
    }),
  ];
  const view = new EditorView({ parent, doc: shown, extensions });
  chosen.listen(() => {
    if (text() === shown) return;
    shown = text();
    // As an edit: undo brings back what the back button has taken.
    view.dispatch({
      changes: { from: 0, to: view.state.doc.length, insert: shown },
      userEvent: 'replace',
    });
  });
  return {
    mark(problems: Problem[]): void {
      const placed = problems.filter((each) => each.line > 0);
      view.dispatch(
        setDiagnostics(
          view.state,
          placed.map((each) => diagnostic(each, view.state.doc)),
        ),
      );
    },
  };
}
