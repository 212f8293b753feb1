/** Several workers change one authorized_keys, as on NFS, where `flock` of a folder succeeds on every machine at once. */
import assert from "node:assert/strict";
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SshWorkers } from "../../../../tools/services/ssh/sshd";
import { Home } from "../worker-home";
import { changeKeys, keysAfter, managedLine } from "../worker-program";
import { interpose, startSystem, waitForPause, type System } from "./systems";

const key = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)}`;
const [FIRST, SECOND] = [key("a"), key("b")];
const OWN = `${key("M")} launch-key\n`;
const PAUSE = ": >$here/paused; for _ in $(seq 1200); do [ ! -e $here/go ] || break; sleep 0.05; done";

export function describeSharedHome(system: System): void {
    describe("a home that workers share", () => {
        let fleet: SshWorkers | undefined;
        let home: Home;
        before(async function () {
            fleet = await startSystem(this, system);
            home = new Home(fleet.workers[0] ?? assert.fail());
        });
        beforeEach(() => {
            home.empty();
            home.folder(".ssh");
            home.file(home.keys, OWN);
        });
        after(() => fleet?.end());
        const read = () => readFileSync(home.keys, "utf8");
        const addWith = (programs: Record<string, string>) =>
            keysAfter(home.worker, { add: [FIRST] }, { path: interpose(home.worker, programs) });

        for (const [locks, flock] of Object.entries({
            "are local to each machine": "exit 0",
            fail: "exit 71",
        })) {
            it(`loses no line, and fails on no worker, where locks ${locks}`, async () => {
                const path = interpose(home.worker, { flock });
                const everywhere = (change: object) =>
                    Promise.all(Array.from({ length: 6 }, () => keysAfter(home.worker, change, { path })));
                await everywhere({ add: [FIRST] });
                assert.equal(read(), managedLine(FIRST) + OWN);
                await everywhere({ add: [SECOND], remove: [FIRST] });
                assert.equal(read(), managedLine(SECOND) + OWN);
                assert.deepEqual(readdirSync(join(home.keys, "..")), ["authorized_keys"]);
            });
        }

        for (const step of ["mktemp", "sha256sum", "dd", "chmod", "ln", "mv"]) {
            it(`keeps what another component and the owner write while a worker stalls before ${step}`, async () => {
                const path = interpose(home.worker, {
                    flock: "exit 0",
                    [step]: `if once; then ${PAUSE}; fi`,
                });
                const stalled = keysAfter(home.worker, { add: [FIRST] }, { path });
                await waitForPause(path);
                await keysAfter(
                    home.worker,
                    { add: [SECOND] },
                    { marker: "managed-by=other", keyOptions: "" },
                );
                appendFileSync(home.keys, "# new\n");
                writeFileSync(join(path, "go"), "");
                assert.deepEqual(await stalled, [FIRST]);
                assert.equal(read(), `${managedLine(FIRST)}${SECOND} managed-by=other\n${OWN}# new\n`);
            });
        }

        it("keeps lines that the owner appends right before and after the rename", async () => {
            await addWith({ mv: `if once; then echo '# one' >>$3; $real "$@"; echo '# two' >>$3; exit; fi` });
            assert.equal(read(), `${managedLine(FIRST)}${OWN}# two\n# one\n`);
        });

        it("reads the file again if its handle goes stale halfway", async () => {
            const stale = "printf ssh-; echo 'cat: read error: Stale file handle' >&2; exit 1";
            await addWith({ cat: `if [ $1 = ./authorized_keys ] && once; then ${stale}; fi` });
            assert.equal(read(), managedLine(FIRST) + OWN);
        });

        // Linux's NFS client moves a target that is open out of the way before it asks for the rename.
        it("restores the file if a failed rename has removed it", async () => {
            await addWith({ mv: "if once; then rm $2 $3; fi" });
            assert.equal(read(), managedLine(FIRST) + OWN);
        });

        it("works on a file system without hard links", async () => {
            await addWith({ ln: "exit 1" });
            assert.equal(read(), managedLine(FIRST) + OWN);
        });

        it("keeps the replaced file if it cannot tell whether a line is missing", async () => {
            const path = interpose(home.worker, {
                mv: `echo '# late' >>${home.keys}`,
                grep: '[ "$1" != -aFxv ] || exit 2',
            });
            const { stderr } = await changeKeys(home.worker, { add: [FIRST] }, { path });
            const kept = /compare it with (\S+)/.exec(stderr)?.[1] ?? assert.fail(stderr);
            assert.equal(readFileSync(join(home.keys, "..", kept), "utf8"), `${OWN}# late\n`);
        });

        it("says why the file cannot be replaced, as when it is immutable", async () => {
            const path = interpose(home.worker, { mv: "echo 'mv: x: Operation not permitted' >&2; exit 1" });
            const { stderr } = await changeKeys(home.worker, { add: [FIRST] }, { path });
            assert.match(stderr, /cannot be written \(Operation not permitted\)/);
            assert.equal(read(), OWN);
        });
    });
}
