/** Prepares a process for unit tests: registers tsx to load TypeScript, shortens stack traces, sets the seed, and prints crashes. */
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { register as registerCommonJs } from "tsx/cjs/api";
import { register as registerEsm } from "tsx/esm/api";

// tsx reads this variable while it registers. Delete it afterwards, so that child processes do not inherit it.
process.env.TSX_TSCONFIG_PATH = fileURLToPath(new URL("tsconfig.tsx.json", import.meta.url));
registerCommonJs();
registerEsm();
delete process.env.TSX_TSCONFIG_PATH;

const require = createRequire(import.meta.url);
require("../short-stacks.cjs");
require("../../test/support/shared/seed.ts");

// jest only reports that its worker has exited. The check prints the lines that begin with "== ".
const { includeCauses } = require("../error-causes.cjs");
process.on("uncaughtExceptionMonitor", (error) => {
    if (process.listenerCount("uncaughtException") > 0) return;
    console.error(String(includeCauses(error)?.stack ?? error).replaceAll(/^/gm, "== uncaught: "));
});
