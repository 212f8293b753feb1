/** Provides the kubectl with which components look objects up, in the version of the tests' API server. */
import { delimiter, dirname } from "node:path";
import { after, before } from "mocha";
import { findKubectl } from "../../../tools/services/kubernetes/kubernetes";
import { foundOrSkip } from "../shared/skip";
import { BUILDING } from "./kubernetes";

/** Puts it on this process's PATH for the tests of a `describe`, whose programs run inline. */
export function useKubectl(): void {
    const { PATH = "" } = process.env;
    before(async function () {
        this.timeout(BUILDING);
        const { path } = foundOrSkip(this, await findKubectl());
        process.env.PATH = [dirname(path), PATH].join(delimiter);
    });
    after(() => {
        process.env.PATH = PATH;
    });
}
