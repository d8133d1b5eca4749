// The page of a run, a comparison or a campaign: shows the data that it holds.

import { load, parse, type PageData } from './data';
import type { Tab } from './view';
import { Report, run_tabs } from './report';
import { campaign } from './views/campaign';
import { checked_files } from './views/check';
import { comparison } from './views/comparison';
import { project_history } from './views/history';
import { explanation } from './views/explanation';

function tabs_of(data: PageData): Tab[] {
  switch (data.kind) {
    case 'run':
      return run_tabs(data);
    case 'explanation':
      return [{ id: 'why', title: 'Explanation', make: (store) => explanation(data, store) }];
    case 'comparison':
      return [{ id: 'map', title: 'Comparison', make: (store) => comparison(data, store) }];
    case 'history':
      return [{ id: 'history', title: 'History', make: (store) => project_history(data, store) }];
    case 'check':
      return [{ id: 'check', title: 'Check', make: (store) => checked_files(data, store) }];
    case 'campaign':
      return [{ id: 'campaign', title: 'Campaign', make: (store) => campaign(data, store) }];
  }
}

const page = document.getElementById('page')!;
try {
  const data = load();
  const report = new Report(page);
  let opened: string | null | undefined;
  // The page of a search also holds the runs of its failures.
  const follow = (): void => {
    const { failure } = report.store.state;
    if (failure === opened) return;
    if (opened !== undefined) scrollTo(0, 0);
    opened = failure;
    const runs = (data.kind === 'campaign' && data.runs) || {};
    const shown = Object.hasOwn(runs, failure ?? '') ? parse<PageData>(runs[failure!]) : data;
    report.show(shown, tabs_of(shown));
  };
  report.store.listen(follow);
  follow();
} catch (error) {
  page.textContent = `This report cannot be shown: ${error instanceof Error ? error.message : String(error)}`;
}
