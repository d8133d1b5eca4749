// How soon the playground shows T0 to T5, and a change of it: until the frame after it is drawn.
import { BROWSERS, PLAYGROUND, launch } from './play.mjs';

const median = (all) => Math.round(all.sort((a, b) => a - b)[all.length >> 1]);

async function measure() {
  const drawn = async () => {
    while (!document.querySelector('.stage[aria-busy=false]'))
      await new Promise(requestAnimationFrame);
    await new Promise((done) => setTimeout(done));
    return performance.now();
  };
  const times = [await drawn()];
  const slider = document.querySelector('[aria-label="T4 after"]');
  for (let i = 0; i < 10; ++i) {
    await new Promise((done) => setTimeout(done, 200));
    const began = performance.now();
    slider.stepUp();
    slider.dispatchEvent(new Event('input'));
    times.push((await drawn()) - began);
  }
  return times;
}

for (const name of Object.keys(BROWSERS).filter((each) => BROWSERS[each])) {
  const [firsts, changes] = [[], []];
  for (let i = 0; i < 3; ++i) {
    const browser = await launch(name);
    const page = await browser.newPage();
    await page.setViewport({ width: 1300, height: 800 });
    await new Promise((done) => setTimeout(done, 2000)); // the browser is still starting
    await page.goto(PLAYGROUND);
    const [first, ...rest] = await page.evaluate(measure);
    firsts.push(first);
    changes.push(...rest);
    await browser.close();
  }
  console.log(
    `${name}: first picture ${median(firsts)} ms; change to picture ${median(changes)} ms, at most ${Math.round(Math.max(...changes))}`,
  );
}
