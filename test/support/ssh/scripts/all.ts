/** Runs every test of the workers' scripts on one system. */
import { describeKeyFiles } from "./authorized-keys";
import { describeEnemies } from "./authorized-keys-enemies";
import { describeSafety } from "./authorized-keys-safety";
import { describeConfigurations } from "./configurations";
import { describeSharedHome } from "./shared-home";
import { describeStarts } from "./starts";
import type { System } from "./systems";
import { describeAuthorities } from "./trusted-authorities";

export function describeScripts(system: System): void {
    describe(`with ${system.shell} and OpenSSH ${system.openSsh ?? "from Debian"}`, () => {
        describeKeyFiles(system);
        describeSafety(system);
        describeEnemies(system);
        describeSharedHome(system);
        describeAuthorities(system);
        describeConfigurations(system);
        describeStarts(system);
    });
}
