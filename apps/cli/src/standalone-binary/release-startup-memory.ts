/**
 * Reduces resident memory by releasing the code pages that were needed only during startup.
 *
 * The standalone binary is about 70 MiB, and the kernel maps its code on demand, 16 pages at a time.
 * After startup, 35 MiB of the binary are resident, although an idle agent needs only a third of
 * that. Accessing a released page again costs a page fault but no disk read, because the binary
 * stays in the page cache.
 *
 * Source: madvise(2), `MADV_DONTNEED`; proc(5), `smaps`.
 */
import { readFileSync, readlinkSync } from "node:fs";
import { libc } from "./libc.ts";

/** A range of virtual memory addresses. */
interface AddressRange {
  readonly start: bigint;
  readonly byteCount: bigint;
}

/**
 * The `madvise` argument that tells the kernel to release pages. On Linux, its value is the same
 * for every architecture that Bun supports.
 */
const MADV_DONTNEED = 4;

/**
 * Finds the read-only, unmodified mappings of a file. Only these pages are safe to drop, because
 * the kernel can reload them from the file.
 *
 * @param smaps - the contents of `/proc/self/smaps`.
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

/** Releases the binary's read-only pages. Does nothing on unsupported platforms. */
export function releaseStartupPages(): void {
  try {
    const ranges = droppableRanges(
      readFileSync("/proc/self/smaps", "latin1"),
      readlinkSync("/proc/self/exe"),
    );
    const system = libc();
    for (const { start, byteCount } of ranges) system.madvise(start, byteCount, MADV_DONTNEED);
  } catch {
    // The FFI call fails if the system is not Linux with glibc, or if it forbids code that is
    // generated at run time. The pages then simply stay resident.
  }
}
