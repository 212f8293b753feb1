// Combines mocha's spec and JSON reporters. It also names each failure at once, because a run can take an hour.
const { reporters, Runner } = require("mocha");
const { includeCauses } = require("../error-causes.cjs");

module.exports = class SpecAndJson extends reporters.Spec {
    constructor(runner, options) {
        super(runner, options);
        new reporters.JSON(runner, options);
        if (runner.isParallelMode()) runner.workerReporter(require.resolve("./worker-reporter.cjs"));
        runner.on(Runner.constants.EVENT_TEST_FAIL, (test, error) => {
            console.log(`== failed: ${test.fullTitle()}\n${includeCauses(error).stack ?? error.message}`);
        });
    }
};
