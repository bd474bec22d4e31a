import type { Member, SerfEvent } from "@x/serf";
import type { KeyOutcome, RunningQuery, RunningSerf } from "@x/serf/node";
import { member } from "./members.ts";
import { keyOutcome, runningQuery } from "./scripted-backend.ts";

/** A fake member that records its calls and can be made to fail. */
export class FakeSerf implements Partial<RunningSerf> {
  localMember: Member = member({ name: "foo", tags: { a: "1" } });
  readonly members: readonly Member[] = [this.localMember];
  memberRevision = 0;
  readonly state = "alive";
  readonly isEncrypted = false;
  readonly closed: Promise<void> = new Promise(() => {});
  readonly asked: (readonly unknown[])[] = [];
  /** The error that subsequent calls throw. */
  failure: Error | undefined;
  readonly keys: RunningSerf["keys"] = {
    install: (key) => this.#key("install", key),
    use: (key) => this.#key("use", key),
    remove: (key) => this.#key("remove", key),
    list: () => this.#key("list", ""),
    rotate: () => Promise.reject(new Error("the backend rotates no keys")),
  };

  /** This fake, for code that uses only the members that it has. */
  get running(): RunningSerf {
    return this as unknown as RunningSerf;
  }

  async join(addresses: readonly string[], options: unknown): Promise<number> {
    this.#recordCall("join", addresses, options);
    return addresses.length;
  }

  async leave(): Promise<void> {
    this.#recordCall("leave");
  }

  async forceLeave(name: string, options: unknown): Promise<void> {
    this.#recordCall("forceLeave", name, options);
  }

  async setTags(tags: Readonly<Record<string, string>>): Promise<void> {
    this.#recordCall("setTags", tags);
    this.localMember = { ...this.localMember, tags };
    this.memberRevision += 1;
  }

  userEvent(name: string): void {
    this.#recordCall("userEvent", name);
  }

  query(name: string): RunningQuery {
    this.#recordCall("query", name);
    return runningQuery([]);
  }

  events(): AsyncIterable<SerfEvent> & Disposable {
    return { async *[Symbol.asyncIterator]() {}, [Symbol.dispose]() {} };
  }

  coordinate(): undefined {}

  rtt(): undefined {}

  stats(): Readonly<Record<string, string>> {
    return { members: "1" };
  }

  async close(): Promise<void> {
    this.#recordCall("close");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #key(command: string, key: string): Promise<KeyOutcome> {
    this.#recordCall(`keys.${command}`, key);
    return keyOutcome();
  }

  #recordCall(...call: readonly unknown[]): void {
    this.asked.push(call);
    if (this.failure !== undefined) throw this.failure;
  }
}
