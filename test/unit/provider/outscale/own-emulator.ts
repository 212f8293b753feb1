/** Runs an emulator on loopback for one test file, and hides this machine's own OUTSCALE settings from its tests. */
import { afterAll, beforeAll, beforeEach } from "@jest/globals";
import { startOutscaleEmulator, type RunningEmulator } from "../../../../emulators/outscale";
import { useEnvironment } from "../../cleanup";
import { withOwnHome } from "../engine/own-home";

/** Call it at the top of a test file. */
export function useEmulator() {
    let emulator: RunningEmulator;
    const setVariable = useEnvironment();
    withOwnHome();
    beforeAll(async () => {
        emulator = await startOutscaleEmulator();
    });
    beforeEach(() => {
        for (const name of Object.keys(process.env))
            if (/^(OSC|OUTSCALE)_|_proxy$/i.test(name)) setVariable(name, undefined);
    });
    afterAll(() => emulator.stop());
    return { getEmulator: () => emulator, setVariable };
}
