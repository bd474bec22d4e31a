import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type Step, ViewHistory } from "../../src/view/view-history.ts";

interface View {
  readonly search: string;
  readonly panel: string | undefined;
}

const urlOf = ({ search, panel }: View): string =>
  panel === undefined ? `#${search}` : `#${search}&${panel}`;
const viewOf = (url: string): View => {
  const [search = "", panel] = url.slice(1).split("&");
  return { search, panel };
};

/** A tab's session history. As in a browser, a traversal takes effect in a later task. */
class FakeHistory extends EventTarget {
  readonly entries: { url: string; state: unknown }[];
  index = 1;

  constructor(url: string) {
    super();
    this.entries = ["another site", url].map((each) => ({ url: each, state: null }));
  }

  get length(): number {
    return this.entries.length;
  }

  get state(): unknown {
    return this.entries[this.index]?.state;
  }

  get href(): string | undefined {
    return this.entries[this.index]?.url;
  }

  replaceState(state: unknown, _title: string, url: string): void {
    this.entries[this.index] = { url, state };
  }

  pushState(state: unknown, _title: string, url: string): void {
    this.index += 1;
    this.entries.splice(this.index, Infinity, { url, state });
  }

  back(): void {
    this.go(-1);
  }

  go(delta: number): void {
    setTimeout(() => {
      this.index += delta;
      this.dispatchEvent(Object.assign(new Event("hashchange"), { newURL: this.href }));
    });
  }
}

/** Connects a view to a new tab, as `useViewUrl` does. */
function openTab(url: string) {
  vi.useFakeTimers();
  const tab = new FakeHistory(url);
  vi.stubGlobal("history", tab);
  vi.stubGlobal("location", tab);
  vi.stubGlobal("addEventListener", tab.addEventListener.bind(tab));
  vi.stubGlobal("removeEventListener", tab.removeEventListener.bind(tab));
  let view = viewOf(url);
  const change = (part: Partial<View>, step?: Step): void => {
    view = { ...view, ...part };
    viewHistory.write(step);
  };
  const viewHistory = new ViewHistory({
    urls: () => ({
      page: urlOf({ ...view, panel: undefined }),
      panel: view.panel && urlOf(view),
    }),
    hasPanel: (each) => viewOf(each).panel !== undefined,
    navigated: (to, isPanelOnly) => change(isPanelOnly ? { panel: viewOf(to).panel } : viewOf(to)),
  });
  const stop = viewHistory.listen();
  onTestFinished(() => {
    stop();
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });
  /** Runs all pending tasks, and returns the URL, which must then describe the view. */
  const settled = (): string | undefined => {
    vi.runAllTimers();
    expect(tab.href).toBe(urlOf(view));
    return tab.href;
  };
  return { tab, change, settled };
}

describe("ViewHistory", () => {
  it("closes a panel on Back and reopens it on Forward, and keeps the search", () => {
    const { tab, change, settled } = openTab("#");
    change({ panel: "log" });
    change({ search: "web" });

    tab.back();
    expect(settled()).toBe("#web");
    tab.go(1);
    expect(settled()).toBe("#web&log");
  });

  it("adds no entries for changes that are no steps, and limits the rate of its writes", () => {
    const { tab, change, settled } = openTab("#");
    const replace = vi.spyOn(tab, "replaceState");

    for (let count = 1; count <= 200; count += 1) change({ search: String(count) });

    expect(settled()).toBe("#200");
    expect(tab).toHaveLength(2);
    expect(replace.mock.calls.length).toBeLessThan(100);
  });

  it("goes back only once if the view changes while a panel closes", () => {
    const { change, settled } = openTab("#");
    change({ panel: "log" });

    change({ panel: undefined });
    change({ search: "web" });

    expect(settled()).toBe("#web");
  });

  it("keeps a panel that opens while another closes", () => {
    const { tab, change, settled } = openTab("#");
    change({ panel: "log" });

    change({ panel: undefined });
    change({ panel: "help" });

    expect(settled()).toBe("#&help");
    tab.back();
    expect(settled()).toBe("#");
  });

  it.each([undefined, "log"])("undoes a search step on Back, with the panel %s", (panel) => {
    const { tab, change, settled } = openTab("#old");
    change({ panel });
    const before = settled();
    change({ search: "new" }, "search");

    tab.back();

    expect(settled()).toBe(before);
  });

  it("keeps a step that returns to a URL whose replacement the rate limit has delayed", () => {
    const { tab, change, settled } = openTab("#");
    for (const search of ["we", "web"]) change({ search });
    change({ search: "we" }, "search");

    tab.back();

    expect(settled()).toBe("#web");
  });

  it("returns to the previous panel on Back", () => {
    const { tab, change, settled } = openTab("#");
    for (const panel of ["a", "b"]) change({ panel }, "panel");

    tab.back();

    expect(settled()).toBe("#&a");
  });

  it("goes back past all of a panel's entries, of which a browser can keep 50", () => {
    const { tab, change, settled } = openTab("#");
    for (let index = 0; index < 60; index += 1) change({ panel: `m${index}` }, "panel");
    expect(tab.length).toBeLessThan(50);

    change({ panel: undefined });

    expect([settled(), tab.index]).toEqual(["#", 1]);
  });

  it("stays on the page when it closes a panel that a link opened", () => {
    const { change, settled } = openTab("#web&log");

    change({ panel: undefined });

    expect(settled()).toBe("#web");
  });
});
