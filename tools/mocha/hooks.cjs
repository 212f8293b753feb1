// Mocha's root hooks, which run around each file of a worker: they keep files apart, and print what each one cost.
const { existsSync, readFileSync } = require("node:fs");
const { relative } = require("node:path");
const { isOwnChild, listDescendants } = require("../pulumi/processes.ts");
require("../../test/support/shared/seed.ts");

const ENVIRONMENT = { ...process.env };
let previous = { seconds: 0, cpu: 0 };

/** Returns the processor seconds of this process and of its children that have ended. Only Linux reports them. */
function readCpuSeconds() {
    if (!existsSync("/proc/self/stat")) return NaN;
    const ticks = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ").slice(11, 15);
    return ticks.reduce((sum, value) => sum + Number(value), 0) / 100;
}

function printCost({ suites }) {
    const now = { seconds: performance.now() / 1000, cpu: readCpuSeconds() };
    const [seconds, cpu] = [now.seconds - previous.seconds, now.cpu - previous.cpu].map(Math.round);
    const files = new Set(suites.map(({ file }) => relative(".", file)));
    console.log(`== ${[...files].join(" ")}: ${seconds} s${Number.isNaN(cpu) ? "" : `, ${cpu} s of CPU`}`);
    previous = now;
}

function restoreEnvironment() {
    for (const name of Object.keys(process.env))
        if (!(name in ENVIRONMENT)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, ENVIRONMENT);
}

/** A suite's `bail` is meant for its own tests. If a worker reported it with a failure, mocha would abort all files. */
function clearBail(suite) {
    suite.bail(false);
    suite.suites.forEach(clearBail);
}

exports.mochaHooks = {
    afterAll() {
        const root = this.test.parent;
        if (!root.bail()) clearBail(root);
        restoreEnvironment();
        printCost(root);
    },
};

// A failed test may have left a server running.
process.on("exit", () => {
    for (const pid of listDescendants(process.pid).filter(isOwnChild)) process.kill(pid, "SIGKILL");
});
