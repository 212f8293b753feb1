// The reporter of mocha's workers. It keeps the causes of errors, which mocha drops on the way to the main process.
const { Runner } = require("mocha");
const ParallelBuffered = require("mocha/lib/nodejs/reporters/parallel-buffered.cjs");
const { includeCauses } = require("../error-causes.cjs");

module.exports = class BufferedWithCauses extends ParallelBuffered {
    constructor(runner, options) {
        super(runner, options);
        runner.on(Runner.constants.EVENT_TEST_FAIL, (test, error) => {
            includeCauses(error);
            // The main process only hears of it when the file ends.
            console.log(`== failed: ${test.fullTitle()}`);
        });
    }
};
