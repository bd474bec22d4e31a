/** Graceful shutdown of an application's services: either one instance, or the whole member. */
import type { StartedSerf } from "../running-serf.ts";
import { delay, type GracefulServer } from "./graceful-server.ts";
import { ProgramServices } from "./program-services.ts";

/** An announced instance and its shutdown options. */
export interface StoppableInstance {
  readonly id: string;
  /** Aborts when the instance is removed or replaced, or the member closes. */
  readonly gone: AbortSignal;
  readonly server: GracefulServer | undefined;
  readonly drainMs: number;
  readonly finishMs: number;
}

const shutdownsByMember = new WeakMap<StartedSerf, ServiceShutdown>();

/** The shutdown progress of all services of one member. */
export class ServiceShutdown {
  readonly #serf: StartedSerf;
  readonly #services: ProgramServices;
  /** The instances that are not being withdrawn, by ID. */
  readonly #serving = new Map<string, StoppableInstance>();
  readonly #withdrawals = new Map<string, Promise<void>>();
  /** One promise per stopping service, which settles once the service has finished its requests. */
  readonly #finishing = new Set<Promise<void>>();
  #closed: Promise<void> | undefined;

  private constructor(serf: StartedSerf) {
    this.#serf = serf;
    this.#services = ProgramServices.of(serf);
  }

  /** Returns the member's `ServiceShutdown`, creating it on first use. */
  static of(serf: StartedSerf): ServiceShutdown {
    const shutdown = shutdownsByMember.get(serf) ?? new ServiceShutdown(serf);
    shutdownsByMember.set(serf, shutdown);
    return shutdown;
  }

  add(instance: StoppableInstance): void {
    const { gone, id } = instance;
    this.#serving.set(id, instance);
    gone.addEventListener("abort", () => {
      // After the member has closed, `withdraw` must still be able to close the server.
      if (this.#serf.state === "shutdown") return;
      this.#serving.delete(id);
      this.#withdrawals.delete(id);
    });
  }

  /**
   * Drains the member and finishes the instance's requests. The member then leaves and closes, once
   * every other stopping service has finished too, because requests in progress may still use it.
   */
  async stop(instance: StoppableInstance): Promise<void> {
    try {
      await this.#track(this.#finish(instance, () => this.#services.drainForStop()));
    } finally {
      // A `Set` iterator also visits entries that are added during the loop, so this waits for
      // services that start stopping in the meantime too.
      for (const other of this.#finishing) await Promise.allSettled([other]);
      await (this.#closed ??= this.#leaveAndClose());
    }
  }

  /** Drains one instance, finishes its requests and removes it. Concurrent calls share the work. */
  async withdraw(id: string): Promise<void> {
    const instance = this.#serving.get(id);
    this.#serving.delete(id);
    if (instance !== undefined) this.#withdrawals.set(id, this.#track(this.#withdraw(instance)));
    await this.#withdrawals.get(id);
  }

  async #withdraw(instance: StoppableInstance): Promise<void> {
    const { gone, id, server } = instance;
    const isShared = (): boolean =>
      [...this.#serving.values()].some((each) => each.server === server);
    try {
      await this.#finish(instance, () => this.#services.drainInstance(id), isShared);
    } finally {
      if (!gone.aborted && this.#serf.state === "alive") await this.#services.remove(id);
    }
  }

  /** @param keepsServer - whether another instance still needs the server. */
  async #finish(
    { drainMs, finishMs, server }: StoppableInstance,
    drain: () => Promise<void>,
    keepsServer = (): boolean => false,
  ): Promise<void> {
    const { clock, state } = this.#serf;
    if (!keepsServer()) server?.drain();
    try {
      if (state !== "alive") return;
      await drain();
      await delay(clock, drainMs);
    } finally {
      if (keepsServer()) server?.endDrain();
      else await server?.finish(clock, finishMs);
    }
  }

  #track(finished: Promise<void>): Promise<void> {
    this.#finishing.add(finished);
    return finished.finally(() => this.#finishing.delete(finished));
  }

  async #leaveAndClose(): Promise<void> {
    try {
      if (this.#serf.state === "alive") await this.#serf.leave();
    } finally {
      await this.#serf.close();
    }
  }
}
