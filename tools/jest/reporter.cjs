// Tells the check of each file that ends, with its time and its failures. jest's own reporter fills the log.
const { relative } = require("node:path");
const { Writable } = require("node:stream");

// jest's reporter replaces `process.stdout.write` with a buffer, and drops what follows its last file.
const print = (line) => Writable.prototype.write.call(process.stdout, `${line}\n`);

module.exports = class FileReporter {
    startTimes = new Map();

    onTestFileStart({ path }) {
        this.startTimes.set(path, performance.now());
    }

    onTestFileResult({ path }, { testResults, testExecError }) {
        const file = relative(".", path);
        const failures = testResults.filter(({ status }) => status === "failed");
        for (const { fullName } of failures) print(`== failed: ${file}: ${fullName}`);
        if (testExecError) print(`== failed: ${file}: ${testExecError.message}`);
        print(`-- ${file}: ${((performance.now() - this.startTimes.get(path)) / 1000).toFixed(1)} s`);
    }
};
