/**
 * Returns the memory of program code that only the start needs.
 *
 * The one-file program has 110 MiB. The kernel maps the code that runs, sixteen pages at a time.
 * After the start of an agent 35 MiB of the file are resident, but an idle agent needs only a third
 * of them. So they are unmapped. If a page is needed again, that costs a page fault but no reading,
 * since the file stays in the kernel's cache.
 *
 * Source: madvise(2), `MADV_DONTNEED`; proc(5), `smaps`.
 */
import { readFileSync, readlinkSync } from "node:fs";
import { libc } from "./libc.ts";

/** A part of the address space. */
export interface AddressRange {
  readonly start: bigint;
  readonly byteCount: bigint;
}

/** The value on Linux, on all processors that Bun supports. */
const MADV_DONTNEED = 4;

/**
 * Finds where a file is mapped read-only and unchanged. Only pages there may be dropped, since the
 * kernel can load them again.
 *
 * @param smaps - the text of `/proc/self/smaps`.
 */
export function droppableRanges(smaps: string, file: string): AddressRange[] {
  const ranges: AddressRange[] = [];
  for (const mapping of smaps.split(/^(?=[0-9a-f]+-[0-9a-f]+ )/m)) {
    const head = /^([0-9a-f]+)-([0-9a-f]+) r-[x-]p [^\n]* (\/[^\n]*)$/m.exec(mapping);
    if (head === null || head[3] !== file || !/^Anonymous: +0 kB$/m.test(mapping)) continue;
    const start = BigInt(`0x${head[1]}`);
    ranges.push({ start, byteCount: BigInt(`0x${head[2]}`) - start });
  }
  return ranges;
}

/** Does nothing if the system or Bun does not allow it. */
export function giveBackStartPages(): void {
  try {
    const ranges = droppableRanges(
      readFileSync("/proc/self/smaps", "latin1"),
      readlinkSync("/proc/self/exe"),
    );
    const system = libc();
    for (const { start, byteCount } of ranges) system.madvise(start, byteCount, MADV_DONTNEED);
  } catch {
    // Not Linux, another C library, or a system that forbids generated code. The pages stay in
    // memory.
  }
}
