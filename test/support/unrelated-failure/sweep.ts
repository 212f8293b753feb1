/**
 * Fails a bucket before, between and after the writes of every component in a stack, on the real engine. Then a plain
 * retry, and a plain revert, must leave the services as an undisturbed update to that program does.
 */
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Bucket } from "@pulumi/aws/s3/bucket";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { OPENING, skipWherePlain } from "../shared/deployment";
import type { Skippable } from "../shared/skip";
import { AwsObjects } from "./aws-objects";
import { Interruption, listWrites, MOMENTS, UNRELATED, type Moment, type Write } from "./interruption";

/** The components of each stack. */
export const SWEPT = {
    "AWS and OUTSCALE": [
        "AccountMfa",
        "FederatedCredentials",
        "HsmCluster",
        "OfflineAuthority",
        "SshCertificates",
        "SshKeyRotation",
        "VaultCluster",
    ],
    Kubernetes: ["CertIssuers", "GatewayTls", "TrustBundle", "VaultBackup", "VaultMonitoring"],
    Vault: ["DevelopmentVault", "VaultAccess", "VaultPki"],
    ProductionVault: ["ProductionVault"],
} as const;

/** These have one object, so nothing comes between their writes. */
const WITH_ONE_WRITE: readonly string[] = ["TrustBundle"];

/** Either version of a program may follow the other. They differ in every component. */
export type Version = 0 | 1;

/** The clients of a Vault cluster in each version: other rules, which admit the same addresses. */
export const CLIENT_RANGES = { 0: ["10.0.0.0/16"], 1: ["10.0.0.0/17", "10.0.128.0/17"] };

export interface Surroundings {
    readonly hook: Skippable;
    /** A temporary folder. */
    readonly directory: string;
    /** The stack needs these variables, and the stand-in for AWS. */
    readonly environment: Readonly<Record<string, string>>;
    readonly onEnd: (close: () => unknown) => void;
}

export interface SweptStack {
    readonly stack: EngineStack;
    /** No component may wait for another's writes, because the sweep holds those. */
    readonly declare: (version: Version) => void;
    /** Reads the components' objects outside AWS, without what differs between two deployments of one version. */
    readonly readServices: () => Promise<unknown>;
}

/** What an undisturbed update to a version writes, and leaves. */
interface Reference {
    readonly writes: readonly Write[];
    readonly services: unknown;
}

class Sweep {
    readonly #references = new Map<Version, Reference>();
    #deployed: Version = 0;

    constructor(
        private readonly swept: SweptStack,
        private readonly aws: AwsObjects,
    ) {}

    async takeReferences(components: readonly string[]): Promise<void> {
        await this.#deploy(0);
        for (const version of [1, 0] as const) {
            const writes = listWrites(await this.#deploy(version));
            this.#references.set(version, { writes, services: await this.#readServices() });
            const interruptible = components.filter((name) => {
                const own = writes.filter(({ component }) => component === name);
                const needed = WITH_ONE_WRITE.includes(name) ? 1 : 2;
                return own.length >= needed && own.some(({ isDeletion }) => !isDeletion);
            });
            assert.deepEqual(interruptible, components, JSON.stringify(writes, undefined, 1));
        }
        assert.notDeepEqual(this.#getReference(0).services, this.#getReference(1).services);
    }

    async assertRecovers(moment: Moment, recovery: "retry" | "revert"): Promise<void> {
        const attempted = this.#deployed === 0 ? 1 : 0;
        const interruption = new Interruption(moment, this.#getReference(attempted).writes);
        this.aws.onUnrelated = (operation) => interruption.failBucket(operation);
        await assert.rejects(this.#deploy(attempted, interruption), /Failed by the test/);
        this.aws.onUnrelated = undefined;
        interruption.assertMoment();

        const wanted = recovery === "retry" ? attempted : this.#deployed;
        await this.#deploy(wanted);
        assert.deepEqual(await this.#readServices(), this.#getReference(wanted).services);
    }

    async #deploy(version: Version, interruption?: Interruption): Promise<RunResult> {
        const program = (): Promise<void> => {
            if (interruption !== undefined)
                pulumi.runtime.registerResourceTransform((resource) => interruption.holdWrite(resource));
            // Each update creates one bucket, and at its end deletes the other.
            new Bucket(`${UNRELATED}-${version}`, { bucket: `${UNRELATED}-${version}` });
            this.swept.declare(version);
            return Promise.resolve();
        };
        const result = await this.swept.stack.up({
            program,
            outputs: false,
            onEvent: (event) => interruption?.observe(event),
        });
        this.#deployed = version;
        return result;
    }

    async #readServices(): Promise<unknown> {
        return { aws: this.aws.list(), others: await this.swept.readServices() };
    }

    #getReference(version: Version): Reference {
        return this.#references.get(version) ?? assert.fail("The sweep has no references.");
    }
}

export function describeSweep(
    name: keyof typeof SWEPT,
    open: (surroundings: Surroundings) => Promise<SweptStack>,
): void {
    describe(`an unrelated resource that fails beside ${SWEPT[name].join(", ")}`, function () {
        this.timeout(900_000);
        // Each case starts from what the last one has left.
        this.bail(true);
        const closers: (() => unknown)[] = [];
        let sweep: Sweep;

        before(async function () {
            skipWherePlain(this);
            this.timeout(OPENING);
            const aws = new AwsObjects();
            const { address, close } = await aws.serve();
            const onEnd = (closer: () => unknown): void => void closers.push(closer);
            onEnd(close);
            const directory = mkdtempSync(join(tmpdir(), "portcullis-unrelated-"));
            onEnd(() => rm(directory, { recursive: true, force: true }));
            // A checkpoint at every step would double each run's time, and no component may depend on one.
            const environment = { PORTCULLIS_AWS_HOOK: address, PULUMI_SKIP_CHECKPOINTS: "true" };
            sweep = new Sweep(await open({ hook: this, directory, environment, onEnd }), aws);
            await sweep.takeReferences(SWEPT[name]);
        });
        after(async () => {
            for (const close of closers.reverse()) await close();
        });

        for (const moment of MOMENTS)
            for (const recovery of ["retry", "revert"] as const)
                it(`${moment} their writes, lets a plain ${recovery} work`, () =>
                    sweep.assertRecovers(moment, recovery));
    });
}
