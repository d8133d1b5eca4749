// The one script that is not packed. It unpacks the simulator and main.ts, and starts that; the page's
// policy knows both scripts by their hashes. Packed by gzip, which browsers read by themselves, the file
// would be a third larger.

import { XzReadableStream } from 'xz-decompress';

/** What main.ts exports, under the name that scripts/playground.mjs gives it. */
declare const playground: typeof import('./main');

function unpack(name: string): Response {
  const element = document.getElementById(`packed-${name}`)!;
  const [digits = '', text = ''] = element.textContent.split('\n');
  const values = new Uint8Array(128).map((_, code) => digits.indexOf(String.fromCharCode(code)));
  const bytes = new Uint8Array(Number(element.dataset['bytes']));
  // Seven digits hold six bytes. The array ignores the padding after its end.
  for (let from = 0, to = 0; from < text.length; from += 7) {
    let group = 0;
    for (let n = 6; n >= 0; --n) group = group * digits.length + values[text.charCodeAt(from + n)]!;
    for (let n = 0; n < 6; ++n, group = Math.floor(group / 256)) bytes[to++] = group % 256;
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
