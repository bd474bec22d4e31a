/** The CSS of the HTML report. It reuses the dashboard's light and dark colours. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const coloursFile = createRequire(import.meta.url).resolve("@x/dashboard/colours.css");

const STYLE = `
*{box-sizing:border-box}
body{margin:0 auto;max-width:1472px;padding:24px;font:15px/1.45 system-ui,sans-serif;font-variant-numeric:tabular-nums;color:var(--ink);background:var(--page)}
h1{font-size:27px;line-height:1.3;font-weight:600;margin:0 0 4px;letter-spacing:-.01em}h2{font-size:15px;font-weight:600;margin:28px 0 8px}
.wrong h1{color:var(--failed)}
p{margin:4px 0;color:var(--soft)}code,pre{font:13px/1.5 ui-monospace,monospace}code{overflow-wrap:anywhere;color:var(--ink)}
.news{margin:16px 0 0;padding:4px 16px;list-style:none}.news li{padding:7px 0;border-top:1px solid var(--line)}.news li:first-child{border:0}
.panel,figure,pre,.scroll{border:1px solid var(--line);border-radius:10px;background:var(--surface)}
.plots{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,460px),1fr));gap:16px;margin-top:16px}
figure{margin:0;padding:12px 14px 8px}figcaption{font-weight:600;margin-bottom:4px}svg{width:100%;height:auto;display:block}
svg text{font-size:12px;fill:var(--soft)}
.grid{stroke:var(--line)}.axis{stroke:var(--edge)}.mark{stroke:var(--failed);stroke-dasharray:3 4;opacity:.6}svg .mark-text{fill:var(--failed);font-size:11px}
.line{fill:none;stroke-width:2;stroke-linejoin:round}.dot{fill:var(--alive)}
.s0{stroke:var(--accent)}.s1{stroke:var(--suspect);stroke-dasharray:6 4}.s2{stroke:var(--failed)}.s3{stroke:var(--soft)}.s4{stroke:var(--accent);stroke-dasharray:2 4}.s5{stroke:var(--soft);stroke-dasharray:6 4}
.legend{display:flex;flex-wrap:wrap;gap:4px 16px;margin:4px 0 0;padding:0;list-style:none;color:var(--soft);font-size:13px}
.legend svg{display:inline-block;width:20px;height:6px;margin-right:5px;vertical-align:middle}
.empty{padding:48px 0;text-align:center;margin:0}
.failures{color:var(--failed);padding:4px 16px 4px 32px;margin:16px 0 0}
.tables{display:flex;flex-wrap:wrap;gap:16px;align-items:flex-start}.tables .panel{padding:6px 16px}
table{border-collapse:collapse;font-size:14px}th,td{text-align:left;padding:4px 18px 4px 0;border-top:1px solid var(--line);overflow-wrap:anywhere}
tr:first-child>*{border-top:0}thead+tbody tr:first-child>*{border-top:1px solid var(--line)}
th{font-weight:400;color:var(--soft)}.number{text-align:right}
pre{padding:12px 16px;overflow:auto;max-height:420px;margin:0}.scroll{max-height:420px;overflow:auto;padding:6px 16px}
summary{cursor:pointer;margin:28px 0 8px;font-weight:600}footer{margin-top:28px;color:var(--soft);font-size:13px;overflow-wrap:anywhere}
`;

/**
 * Returns the report's style sheet, with the dashboard's colours inlined so that it needs no other
 * files.
 */
export function reportStyle(): string {
  return `${readFileSync(coloursFile, "utf8")}${STYLE}`;
}
