// Tells the check of each file that ends, with its time and its failures. jest's own reporter fills the log.
const { relative } = require("node:path");

module.exports = class FileReporter {
    startTimes = new Map();

    onTestFileStart({ path }) {
        this.startTimes.set(path, performance.now());
    }

    onTestFileResult({ path }, { testResults, testExecError }) {
        const file = relative(".", path);
        const failures = testResults.filter(({ status }) => status === "failed");
        for (const { fullName } of failures) console.log(`== failed: ${file}: ${fullName}`);
        if (testExecError) console.log(`== failed: ${file}: ${testExecError.message}`);
        console.log(`-- ${file}: ${((performance.now() - this.startTimes.get(path)) / 1000).toFixed(1)} s`);
    }
};
