// Makes every entry point say which Node it needs, before it loads a file that an older Node cannot parse.
import { readFileSync, writeFileSync } from "node:fs";

const { bin, engines, exports } = JSON.parse(readFileSync("package.json", "utf8"));
/** Node 24, which GitHub's runners have, is not supported, but it can run the package. So it is not stopped. */
const OLDEST_WORKING = 24;
const PLUGIN = "dist/sdk/plugin/main.js";
const REQUIRED = engines.node.replace(">=", "");
const MESSAGE = `\`Portcullis needs Node.js ${REQUIRED} or later, but \${process.execPath} is \${process.version}. Install Node.js ${REQUIRED}, and put it first on PATH.\``;

/** Bun reports a version of Node that says nothing about its syntax. */
function prependCheck(file, stop) {
    const check = `if (parseInt(process.versions.node) < ${OLDEST_WORKING} && !process.versions.bun) { ${stop} }\n`;
    const text = readFileSync(file, "utf8");
    const [prologue] = /^(#!.*\n)?("use strict";\n?)?/.exec(text);
    writeFileSync(file, prologue + check + text.slice(prologue.length));
}

export function addNodeChecks() {
    for (const file of [bin.portcullis, PLUGIN])
        prependCheck(file, `console.error(${MESSAGE}); process.exit(1);`);
    for (const { default: file } of Object.values(exports))
        if (file !== undefined) prependCheck(file, `throw new Error(${MESSAGE});`);
}
