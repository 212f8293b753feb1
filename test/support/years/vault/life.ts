/** Lives through the days of a Vault platform: its pipeline, its operators, and what happens to people and keys. */
import assert from "node:assert/strict";
import { DAY_MS, type Calendar } from "../calendar";
import { assertAllListed, findRefused, listWorking } from "./checks";
import { createAuthorities, deployCluster, FILES, giveVaultTheLists, replaceLeakedKey } from "./manual";
import { readStatus, readWarnings } from "./operators";
import { followStep } from "./phrases";
import { PIPELINE, Platform } from "./platform";
import type { Servers } from "./program";
import { parseOnce } from "./server";

/** cert-manager renews a leaf when a third of its 90 days is left. */
const LEAF_RENEWAL_MS = 30 * DAY_MS;

export class VaultLife {
    readonly platform: Platform;
    quietDays = 0;
    /** The size of the exported state after each monthly update. */
    readonly stateSizes: number[] = [];

    constructor(private readonly calendar: Calendar) {
        this.platform = new Platform(calendar);
    }

    async start(servers: Servers, rootAgeDays = 0): Promise<void> {
        const { platform } = this;
        await createAuthorities(platform, () => this.calendar.live(rootAgeDays, () => undefined));
        for (const name of [PIPELINE, "alice"]) await this.#admit(name);
        await deployCluster(platform, servers);
        platform.afterUp = () => {
            assert.deepEqual(findRefused(platform), {});
        };
    }

    /** Each event has its year, and a seeded day in it. The root is not among them: it ends in the tenth year. */
    planEvents(): void {
        const { calendar } = this;
        const events: readonly (readonly [year: number, name: string, action: () => Promise<void>])[] = [
            [0, "bob joins", () => this.#join("bob")],
            [1, "the server gets a new key", () => this.#replaceServerKey()],
            [2, "alice leaves", () => this.#dismiss("alice")],
            [3, "the server's key leaks", () => this.#leak("server")],
            [4, "carol joins", () => this.#join("carol")],
            [5, "carol has lost her key", () => this.#replaceLostKey("carol")],
            [6, "the intermediate's key leaks", () => this.#leak("intermediate")],
            [7, "the issuer's key leaks", () => this.#leak("issuer")],
            [8, "bob leaves", () => this.#dismiss("bob")],
        ];
        for (const [year, name, action] of events)
            calendar.postpone(name, action, year * 365 + calendar.random.below(365));
    }

    /** Lives through days on which nobody may be refused, and no update may fail. */
    live(days: number): Promise<void> {
        const { calendar, platform } = this;
        return calendar.live(days, async () => {
            assert.deepEqual(findRefused(platform), {});
            await calendar.runDueTasks();
            const status = await this.#runMachines();
            assertAllListed(platform, status.report);
            if (status.exitCode === 0) this.quietDays += 1;
            if (status.exitCode === 0 && calendar.isFirstOfMonth) readWarnings(platform);
            readStatus(platform, status);
        });
    }

    /** Lives through days on which only the pipeline and cert-manager run. */
    neglect(days: number): Promise<void> {
        const { platform } = this;
        platform.isInTrouble = true;
        return this.calendar.live(days, async () => {
            const { report, screen } = await this.#runMachines();
            assertAllListed(platform, report);
            if (Object.keys(findRefused(platform)).length > 0) assert.match(screen, /^Expired:$/m);
        });
    }

    /** Gives the operators some days to follow the printed steps. */
    async recover(days: number): Promise<void> {
        const { calendar, platform } = this;
        await calendar.live(days, async () => {
            await calendar.runDueTasks();
            readStatus(platform, await this.#runMachines());
        });
        platform.isInTrouble = false;
    }

    async #runMachines() {
        const { platform } = this;
        if (this.calendar.isFirstOfMonth) {
            await platform.up({ withPreview: false });
            this.stateSizes.push(platform.stack.export().length);
        }
        if ((platform.leaf?.notAfter ?? 0) - Date.now() < LEAF_RENEWAL_MS) platform.renewLeaf();
        return platform.stack.status();
    }

    async #admit(name: string): Promise<void> {
        await this.platform.declareAdministrator(name);
        this.platform.useCertificate(name);
        this.platform.args.protect.add(name);
    }

    async #join(name: string): Promise<void> {
        await this.#admit(name);
        await this.platform.up();
    }

    async #replaceLostKey(name: string): Promise<void> {
        await this.#dismiss(name);
        this.calendar.postpone(`${name} has a new key`, () => this.#join(name));
    }

    async #dismiss(name: string): Promise<void> {
        const { args, held } = this.platform;
        for (const names of [args.administrators, args.protect, held]) names.delete(name);
        await this.platform.up();
    }

    async #replaceServerKey(): Promise<void> {
        const { platform } = this;
        platform.args.generations.server += 1;
        await platform.up();
        readWarnings(platform);
    }

    async #leak(tier: "server" | "issuer" | "intermediate"): Promise<void> {
        const { platform } = this;
        const { publicKey } = parseOnce(platform.folder.read(`${FILES[tier]}.pem`));
        await replaceLeakedKey(platform, tier);
        const [, what = "", text] =
            /^(The server must get .*?)\. (Give the output .*)/m.exec(platform.lastUp.printed.join("\n")) ??
            [];
        if (text !== undefined) await followStep(platform, { what, text });
        await giveVaultTheLists(platform);
        const left = listWorking(platform).filter(({ pem }) => parseOnce(pem).publicKey.equals(publicKey));
        assert.deepEqual(left, [], "The leaked key still works.");
    }
}
