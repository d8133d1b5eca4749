// All that the simulator's module can reach (sim/play/wasm/page.hpp): two ways to hand over text, and
// one to throw. It needs no page, so tests run it in node.

import type { Question } from './protocol';

interface Exports {
  memory: WebAssembly.Memory;
  _initialize(): void;
  rejoin_question(size: number): number;
  rejoin_answer(): void;
  rejoin_call(work: number): void;
}

const UNWIND = Symbol('unwind');
const KEPT_BYTES_MAX = 128 * 2 ** 20; // memory of an instance never shrinks
const EBADF = 8; // as WASI numbers it

export class Machine {
  private exports!: Exports;
  /** The next question takes a new instance. */
  private spent = true;
  private last_words = '';
  private answered = '';
  private tell = (_news: string): void => {};

  constructor(private readonly module: WebAssembly.Module) {}

  /** The answer and the news are JSON. Throws the simulator's last words if it ends without one. */
  answer(question: Question, tell: (news: string) => void = () => {}): string {
    this.tell = tell;
    this.last_words = '';
    try {
      if (this.spent) this.start();
      const bytes = new TextEncoder().encode(JSON.stringify(question, well_formed));
      const at = this.exports.rejoin_question(bytes.length);
      new Uint8Array(this.exports.memory.buffer, at).set(bytes);
      this.exports.rejoin_answer();
      this.spent ||= this.exports.memory.buffer.byteLength > KEPT_BYTES_MAX;
      return this.answered;
    } catch (error) {
      this.spent = true;
      throw new Error(this.last_words.trim() || String(error));
    }
  }

  private start(): void {
    const page = {
      news: (at: number, size: number) => this.tell(this.text(at, size)),
      answer: (at: number, size: number) => (this.answered = this.text(at, size)),
      attempt: (work: number) => {
        try {
          this.exports.rejoin_call(work);
        } catch (thrown) {
          if (thrown !== UNWIND) throw thrown;
          this.spent = true;
        }
      },
      unwind: () => {
        throw UNWIND;
      },
    };
    const imports = { page, wasi_snapshot_preview1: this.system_calls() };
    this.exports = new WebAssembly.Instance(this.module, imports).exports as unknown as Exports;
    this.exports._initialize();
    this.spent = false;
  }

  /** The C library has standard error, and an empty environment. Every other call fails. */
  private system_calls(): WebAssembly.ModuleImports {
    const words = (): Uint32Array => new Uint32Array(this.exports.memory.buffer);
    return {
      ...Object.fromEntries(
        WebAssembly.Module.imports(this.module).map(({ name }) => [name, () => EBADF]),
      ),
      environ_sizes_get: (count: number, size: number) =>
        (words()[count / 4] = words()[size / 4] = 0),
      fd_write: (_file: number, parts: number, count: number, written: number) => {
        let total = 0;
        for (let i = 0; i < count; ++i) {
          const [at, size] = words().subarray(parts / 4 + 2 * i);
          this.last_words += this.text(at, size);
          total += size;
        }
        words()[written / 4] = total;
        return 0;
      },
    };
  }

  private text(at: number, size: number): string {
    return new TextDecoder().decode(new Uint8Array(this.exports.memory.buffer, at, size));
  }
}

// Half of a surrogate pair would be no JSON to the simulator.
const well_formed = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? value.replace(/\p{Surrogate}/gu, '\ufffd') : value;
