// The thread that the simulator runs on. Its first message is the module, each later one a question.

import { Machine } from './machine';
import type { Question } from './protocol';

export type Reply = { news: string } | { answer: string } | { died: string };
const reply = (message: Reply): void => postMessage(message);

let machine: Machine;
onmessage = ({ data }: MessageEvent<WebAssembly.Module | Question>) => {
  if (!('ask' in data)) {
    machine = new Machine(data);
    return;
  }
  try {
    reply({ answer: machine.answer(data, (news) => reply({ news })) });
  } catch (error) {
    reply({ died: (error as Error).message });
  }
};
