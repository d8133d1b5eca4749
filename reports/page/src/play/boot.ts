// The one script that is not packed. It unpacks the simulator and main.ts, and starts that; the page's
// policy knows both scripts by their hashes. Packed by gzip, which browsers read by themselves, the file
// would be a third larger.

import { XzReadableStream } from 'xz-decompress';

/** What main.ts exports, under the name that scripts/playground.mjs gives it. */
declare const playground: typeof import('./main');

/** The digits of base 85 begin at `!` and skip `<`. */
const digit = (code: number): number => code - (code > 60 ? 34 : 33);

function unpack(name: string): Response {
  const text = document.getElementById(`packed-${name}`)!.textContent;
  const bytes = new DataView(new ArrayBuffer((text.length / 5) * 4));
  for (let n = 0; n < text.length / 5; ++n) {
    let group = 0;
    for (let at = 5 * n + 4; at >= 5 * n; --at) group = group * 85 + digit(text.charCodeAt(at));
    bytes.setUint32(4 * n, group, true);
  }
  return new Response(new XzReadableStream(new Response(bytes).body!));
}

async function boot(): Promise<void> {
  const module = WebAssembly.compile(await unpack('engine').arrayBuffer());
  const script = document.createElement('script');
  script.text = await unpack('script').text();
  document.body.append(script);
  await playground.start(await module);
}

boot().catch((error: unknown) => {
  document.getElementById('play')!.textContent =
    `The simulator failed to start (${error}). It needs the complete file and a recent browser with WebAssembly.`;
});
