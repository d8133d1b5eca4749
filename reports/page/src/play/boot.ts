// The one script that is not packed. It unpacks the simulator and main.ts, and starts that; the page's
// policy knows both scripts by their hashes. Packed by gzip, which browsers read by themselves, the file
// would be a third larger.

import { XzReadableStream } from 'xz-decompress';

/** What main.ts exports, under the name that scripts/playground.mjs gives it. */
declare const playground: typeof import('./main');

/** The digits of base 91 begin at `!`, and skip `<` and `{`. */
const digit = (code: number): number => code - (code > 123 ? 35 : code > 60 ? 34 : 33);

function unpack(name: string): Response {
  const text = document.getElementById(`packed-${name}`)!.textContent;
  const group = (n: number): number =>
    digit(text.charCodeAt(2 * n)) + 91 * digit(text.charCodeAt(2 * n + 1));
  // Two digits hold 13 bits, and the length of an xz stream is a multiple of four.
  const bytes = new Uint8Array(4 * Math.floor((text.length * 13) / 64));
  for (let at = 0; at < bytes.length; ++at) {
    const first = Math.floor((8 * at) / 13);
    // Beyond the text, a group is NaN, which a shift turns into 0.
    bytes[at] = (group(first) | (group(first + 1) << 13)) >> ((8 * at) % 13);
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
