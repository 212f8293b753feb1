/** The people of an account and their pipeline. They hold only what they were handed, and follow the printed steps. */
import assert from "node:assert/strict";
import { createPrivateKey } from "node:crypto";
import { AccountMfa, type IssuedClientArgs } from "../../../../sdk";
import type { Calendar } from "../calendar";
import { SimulatedStack, type StackOptions } from "../simulated-stack";
import {
    BACKUP_ADDRESS,
    formatSource,
    readCredentials,
    readStoredCertificates,
    type Credential,
} from "./credentials";
import { assertAnnounced, assertListed, assertNobodyRefused, assertReminded } from "./promises";
import { readStatus, readUpdate, type Handover, type Steps } from "./printed-steps";

export const EC = { keyAlgorithm: "EC-P256" } as const;

export class Team {
    readonly stack = new SimulatedStack();

    // What people edit in the program.
    readonly clients = new Map<string, IssuedClientArgs>(
        Object.entries({ operator: EC, pipeline: EC, ada: EC }),
    );
    readonly authority = { generation: 1, keepPrevious: true };
    /** Each holder's last confirmation, by its source. */
    readonly inUse = new Map<string, string>();

    /** The one credential that each holder uses, by its source. */
    readonly held = new Map<string, Credential>();
    /** The private keys of the clients' own requests, which the program never sees. */
    readonly ownKeys = new Map<string, string>();
    /** Every credential that was ever issued, by its id. Only the checks read it. */
    readonly issued = new Map<string, Credential>();
    newest: ReadonlyMap<string, Credential> = new Map();
    /** While people are away, and until they have caught up, a refusal is their own fault. */
    mayBeRefused = false;
    quietDays = 0;
    #hasNewConfirmations = false;

    constructor(readonly calendar: Calendar) {}

    /** README's program, with an access key that is rotated. */
    readonly program = () => {
        const { certificates, accessKeys, validCertificates } = new AccountMfa("account", {
            authority: { ...EC, ...this.authority },
            clients: Object.fromEntries(this.clients),
            backupIpRanges: [`${BACKUP_ADDRESS}/32`],
            accessKeys: { backups: { lifetime: "180d" } },
            ...(this.inUse.size > 0 && { inUse: [...this.inUse.values()] }),
        });
        return { certificates, accessKeys, validCertificates };
    };

    /** The pipeline runs in the morning. People read its `status` only if that fails. */
    async workForDay(): Promise<void> {
        if (this.calendar.isFirstOfMonth) await this.deploy({ skipPreview: true });
        if (this.check() === 0) this.quietDays += 1;
        else this.followStatus();
        this.calendar.passMinutes(60 + this.calendar.random.below(600));
        await this.calendar.runDueTasks();
        if (this.#hasNewConfirmations) await this.deploy({ skipPreview: true });
    }

    /** Runs `pulumi up`, which must succeed, and schedules the steps that it prints. */
    async deploy(options?: StackOptions): Promise<void> {
        const result = await this.tryToDeploy(options);
        if (typeof result === "string") assert.fail(result);
        this.#schedule(result);
    }

    /** Runs `pulumi up`, and returns its steps or its error. */
    async tryToDeploy(options?: StackOptions): Promise<Steps | string> {
        const { printed, error } = await this.stack.up(this.program, options);
        this.calendar.note(["pulumi up", ...printed, error ?? ""].join("\n").trimEnd());
        this.calendar.passMinutes(5);
        if (error !== undefined) {
            for (const credential of readStoredCertificates(this.stack))
                this.issued.set(credential.id, credential);
            return error;
        }
        this.#hasNewConfirmations = false;
        const before = this.newest;
        this.newest = readCredentials(this.stack);
        const steps = readUpdate(printed);
        for (const [source, credential] of this.newest) {
            if (before.get(source)?.id !== credential.id) assertAnnounced(this, credential, steps);
            this.issued.set(credential.id, credential);
        }
        this.check();
        return steps;
    }

    /** Checks the promises that hold at any time, and returns the exit code of `status`. */
    check(): number {
        const { details, exitCode } = this.stack.status();
        assertListed(this, details);
        if (!this.mayBeRefused) {
            assertNobodyRefused(this);
            assertReminded(this, exitCode, details);
        }
        return exitCode;
    }

    followStatus(): void {
        const { details } = this.stack.status();
        const steps = readStatus(details);
        assert.ok(steps.needsUpdate || steps.handovers.length > 0, `There is no step to follow:\n${details}`);
        for (const handover of steps.handovers) {
            const { id } = this.newest.get(formatSource(handover)) ?? {};
            assert.equal(
                handover.confirmation,
                id,
                `status asks for what the output does not have:\n${details}`,
            );
        }
        this.#schedule(steps);
    }

    #schedule({ handovers, needsUpdate, sourceAddress }: Steps): void {
        if (needsUpdate) {
            const options = sourceAddress === undefined ? {} : { sourceAddress };
            this.calendar.postpone("run the update that status asks for", () => this.deploy(options));
        }
        for (const handover of handovers) {
            this.calendar.postpone(`hand out ${formatSource(handover)}`, () => {
                this.#handOut(handover);
            });
        }
    }

    #handOut(handover: Handover): void {
        const credential = this.newest.get(formatSource(handover));
        // Its holder has left in the meantime.
        if (credential === undefined) return;
        const { name, certificate, secret = this.ownKeys.get(name) ?? "" } = credential;
        assert.ok(certificate?.checkPrivateKey(createPrivateKey(secret)) ?? true, `${name} has another key.`);
        this.held.set(formatSource(handover), credential);
        if (handover.confirmation === undefined) return;
        this.inUse.set(formatSource(handover), handover.confirmation);
        this.#hasNewConfirmations = true;
    }
}
