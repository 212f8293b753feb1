/** The program that changes a user's keys on a worker: each kind of authorized_keys, with real logins, byte for byte. */
import assert from "node:assert/strict";
import {
    lstatSync,
    mkdirSync,
    readFileSync,
    readlinkSync,
    statSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { findOpenSsh, type SshWorkers } from "../../../../tools/services/ssh/sshd";
import { foundOrSkip } from "../../shared/skip";
import { SshClient, type KeyFile } from "../ssh-login";
import { Home, modeOf, needsRoot, ROOT } from "../worker-home";
import { changeKeys, keysAfter, managedLine, MARKER, type KeyChange } from "../worker-program";
import { startSystem, type System } from "./systems";

interface Scene {
    readonly of: string;
    /** What the file holds beside the owner's key, given as its line without an end. */
    readonly content?: (line: string) => string | Buffer;
    /** Lays the file; as `~/.ssh/authorized_keys` unless given. */
    readonly lay?: (home: Home, content: string | Buffer) => void;
    /** Whether the owner has a key in the file; true unless given. */
    readonly isOwned?: false;
    readonly check?: (home: Home) => void;
    readonly isRootOnly?: true;
}

const SCENES: readonly Scene[] = [
    { of: "one line" },
    { of: "a last line without its end", content: (line) => `# mine\n${line}` },
    { of: "lines that end with CRLF", content: (line) => `# mine\r\n${line}\r\n\r\n` },
    { of: "CRLF and no last end", content: (line) => `# mine\r\n${line}` },
    {
        of: "options with blanks, quotes and commas",
        content: (line) =>
            `from="127.0.0.0/8, 10.0.0.0/8",environment="A=b \\"c\\"",no-pty ${line} my own key, 'quoted' $HOME \`id\`\n`,
    },
    {
        of: "comments, blank lines and another manager's lines",
        content: (line) =>
            `\n\n#ssh-ed25519 AAAA ${MARKER}\n  \t# ${MARKER}\n${line}\nssh-ed25519 AAAAC3Nz ${MARKER}x\n${MARKER}\n\n`,
    },
    {
        of: "a line of 100,000 characters",
        content: (line) => `# ${"x".repeat(100_000)}\n${line}\n# ${"y ".repeat(50_000)}`,
    },
    {
        of: "bytes that are no UTF-8",
        content: (line) =>
            Buffer.concat([
                Buffer.from([0x23, 0xff, 0xfe, 0x00, 0xc3, 0x28, 0x0a]),
                Buffer.from(`${line} caf`),
                Buffer.from([0xe9, 0x0a, 0x23, 0x80]),
            ]),
    },
    { of: "nothing", content: () => "", isOwned: false },
    {
        of: "a file that only its owner reads",
        lay: (home, content) => {
            home.folder(".ssh");
            home.file(home.keys, content, 0o400);
        },
        check: ({ keys }) => {
            assert.equal(modeOf(keys), "400");
        },
    },
    {
        of: "a file with another mode",
        lay: (home, content) => {
            home.folder(".ssh");
            home.file(home.keys, content, 0o644);
        },
        check: ({ keys }) => {
            assert.equal(modeOf(keys), "644");
        },
    },
    {
        of: "a link to a file elsewhere in the home",
        lay: (home, content) => {
            home.folder(".ssh");
            home.file(join(home.folder("dotfiles"), "my keys"), content);
            symlinkSync("../dotfiles/my keys", home.keys);
        },
        check: ({ keys }) => {
            assert.equal(readlinkSync(keys), "../dotfiles/my keys");
        },
    },
    {
        of: "a folder that is a link",
        lay: (home, content) => {
            const folder = home.folder("elsewhere");
            symlinkSync(folder, join(home.worker.home, ".ssh"));
            home.file(home.keys, content);
        },
        check: ({ worker }) => {
            assert.ok(lstatSync(join(worker.home, ".ssh")).isSymbolicLink());
        },
    },
    {
        of: "a file of root's in the user's folder",
        isRootOnly: true,
        lay: (home, content) => {
            home.folder(".ssh");
            home.file(home.keys, content);
            home.own(home.keys, 0o644, ROOT);
        },
        // Whoever owns the folder could have put it there as well.
        check: ({ keys, worker }) => {
            assert.equal(statSync(keys).uid, worker.owner.uid);
        },
    },
    {
        of: "a folder and a file of root's",
        isRootOnly: true,
        lay: (home, content) => {
            home.own(home.folder(".ssh"), 0o755, ROOT);
            home.file(home.keys, content);
            home.own(home.keys, 0o644, ROOT);
        },
        check: ({ keys }) => {
            assert.equal(statSync(keys).uid, 0);
            assert.equal(modeOf(keys), "644");
        },
    },
    {
        of: "the user's file in a folder of root's",
        isRootOnly: true,
        lay: (home, content) => {
            home.own(home.folder(".ssh"), 0o755, ROOT);
            home.file(home.keys, content);
        },
        check: ({ keys, worker }) => {
            assert.equal(statSync(keys).uid, worker.owner.uid);
            assert.equal(modeOf(keys), "600");
        },
    },
];

export function describeKeyFiles(system: System): void {
    describe("the program that changes keys on a worker", function () {
        let fleet: SshWorkers | undefined;
        let client: SshClient | undefined;
        let mine: KeyFile, first: KeyFile, second: KeyFile;
        let home: Home;

        before(async function () {
            const openSsh = foundOrSkip(this, await findOpenSsh());
            client = new SshClient(openSsh);
            fleet = await startSystem(this, system);
            [mine, first, second] = [
                await client.makeKey(),
                await client.makeKey(),
                await client.makeKey("rsa"),
            ];
            const [worker] = fleet.workers;
            assert.ok(worker);
            home = new Home(worker);
        });
        beforeEach(() => {
            home.empty();
        });
        after(async () => {
            await fleet?.end();
            client?.end();
        });

        const canLogIn = (...keys: readonly KeyFile[]) =>
            Promise.all(keys.map((key) => (client ?? assert.fail()).canLogIn(home.worker, key)));
        const read = () => readFileSync(home.keys);
        const change = (asked: KeyChange) => keysAfter(home.worker, asked);

        for (const {
            of,
            content = (text: string) => `${text}\n`,
            lay,
            isOwned = true,
            check,
            isRootOnly,
        } of SCENES) {
            it(`adds and removes keys beside ${of}`, async function () {
                if (isRootOnly) needsRoot(this);
                const before = Buffer.from(content(mine.publicKey));
                const layIt =
                    lay ??
                    (() => {
                        home.folder(".ssh");
                        home.file(home.keys, before);
                    });
                layIt(home, before);
                assert.deepEqual(await canLogIn(mine, first), [isOwned, false]);

                assert.deepEqual(await change({ add: [first.publicKey] }), [first.publicKey]);
                assert.deepEqual(read(), Buffer.concat([Buffer.from(managedLine(first.publicKey)), before]));
                assert.deepEqual(await canLogIn(mine, first), [isOwned, true]);
                check?.(home);

                const both = [first.publicKey, second.publicKey];
                assert.deepEqual(await change({ add: [second.publicKey] }), both);
                assert.deepEqual(await change({ remove: [first.publicKey] }), [second.publicKey]);
                assert.deepEqual(read(), Buffer.concat([Buffer.from(managedLine(second.publicKey)), before]));
                assert.deepEqual(await canLogIn(first, second), [false, true]);

                assert.deepEqual(await change({ remove: [second.publicKey] }), []);
                assert.deepEqual(read(), before);
                check?.(home);
                assert.deepEqual(await canLogIn(mine, second), [isOwned, false]);
            });
        }

        it("changes the file that sshd reads for the user, wherever that is", async () => {
            const config = join(home.worker.home, "..", "sshd_config");
            const usual = readFileSync(config, "utf8");
            const shared = join(home.worker.home, "..", "keys");
            mkdirSync(shared, { mode: 0o755 });
            try {
                for (const [setting, file] of [
                    [`${shared}/%u-%U%%`, `${shared}/ec2-user-${home.worker.owner.uid}%`],
                    ["%h/mine/%u .ssh/authorized_keys", join(home.worker.home, "mine", "ec2-user")],
                ] as const) {
                    // Outside of a home it looks at every folder above, and everybody may write in that of temporary files.
                    writeFileSync(config, `StrictModes no\nAuthorizedKeysFile ${setting}\n${usual}`);
                    await home.worker.stop();
                    await home.worker.start();
                    assert.deepEqual(await change({ add: [first.publicKey] }), [first.publicKey]);
                    assert.equal(readFileSync(file, "utf8"), managedLine(first.publicKey));
                    assert.deepEqual(await canLogIn(first), [true]);
                }
                writeFileSync(config, `AuthorizedKeysFile none\n${usual}`);
                const { code, stderr } = await changeKeys(home.worker, { add: [first.publicKey] });
                assert.equal(code, 1);
                assert.match(stderr, /^portcullis: sshd reads no file of keys for ec2-user/);
            } finally {
                writeFileSync(config, usual);
                await home.worker.stop();
                await home.worker.start();
            }
        });
    });
}
