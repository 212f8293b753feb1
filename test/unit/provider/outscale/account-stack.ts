/** A stack of `sdk/testing` whose state and account a test can read and change, also after a refused deployment. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, jest } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { OutscaleAccount } from "../../../../emulators/outscale";
import { decodeCertificatePem } from "../../../../provider/pki/x509/pem";
import { AccountMfa, type AccountMfaArgs } from "../../../../sdk";
import { deploy, type Program, type TestStack } from "../../../../sdk/testing";
import { Run } from "../../../../sdk/testing/run";
import type { StackState, StoredResource } from "../../../../sdk/testing/state";
import { revealSecrets } from "../../../../sdk/testing/values";
import { EC, OFFICE } from "../../../support/outscale/account-program";
import { OUTSIDE, rejection, startProcess } from "../../../support/outscale/outscale";
import { StagedAccount } from "../../../support/outscale/staged-account";
import { ProviderProcess, type Connect, type Step } from "./provider-process";

export const ARGS: AccountMfaArgs = {
    authority: EC,
    clients: { operator: EC, ci: EC },
    backupIpRanges: [`${OFFICE}/32`],
};

export function mfa(
    change: Partial<AccountMfaArgs> = {},
    opts: pulumi.ComponentResourceOptions = {},
    name = "account",
): Program {
    return () => new AccountMfa(name, { ...ARGS, ...change }, opts);
}

interface UpOptions {
    /** The account that the credentials belong to. Default: the stack's own. */
    readonly account?: OutscaleAccount;
    /** Default: the root user's. */
    readonly accessKey?: string;
    /** The name of a call that fails without any effect. */
    readonly failingCall?: string;
}

const execute = Reflect.get(OutscaleAccount.prototype, "execute");

/** Returns a mocked stack that starts from the given state, for which `deploy` has no option. */
async function importState(state: Partial<StackState>): Promise<TestStack> {
    const finish = jest.spyOn(Run.prototype, "finish");
    try {
        const stack = await deploy(() => new pulumi.ComponentResource("test:index:Empty", "empty"));
        Object.assign((await finish.mock.results[0]?.value) as StackState, state);
        return stack;
    } finally {
        finish.mockRestore();
    }
}

export class AccountStack {
    readonly account = new StagedAccount();
    resources: readonly StoredResource[] = [];
    sourceAddress = OUTSIDE;
    /** What the last deployment printed, whether or not it failed. */
    printed = "";
    /** The names of the last deployment's API calls. */
    calls: string[] = [];
    #steps: readonly Step[] = [];

    copy(): AccountStack {
        const copy = new AccountStack();
        copy.account.restore(this.account.snapshot());
        return Object.assign(copy, { resources: this.resources, sourceAddress: this.sourceAddress });
    }

    /** Returns what the deployment printed. Like the engine, it stores the steps that succeeded before a failure. */
    async up(program = mfa(), options: UpOptions = {}): Promise<string> {
        const { account = this.account, accessKey = account.accessKey, failingCall } = options;
        const accounts = new Map([["", { ...account.snapshot(), rootAccessKey: accessKey }]]);
        const stack = await importState({ resources: this.resources, accounts });
        Object.assign(this, { printed: "", calls: [] });
        const print = (text: unknown): void => {
            this.printed += `${String(text).replace(/^\w+: \[runtime\] /, "")}\n`;
        };
        const spies = [
            jest.spyOn(console, "log").mockImplementation(print),
            jest.spyOn(console, "warn").mockImplementation(print),
            // `sdk/testing` calls a copy of the account, and discards it after a failure.
            jest.spyOn(OutscaleAccount.prototype, "execute").mockImplementation((call, request, caller) => {
                this.calls.push(call);
                return execute.call(account, call === failingCall ? "NoSuchCall" : call, request, caller);
            }),
        ];
        const register = jest.spyOn(Run.prototype, "register");
        let hasFinished = false;
        try {
            await stack.update(() => void program(), { sourceAddress: this.sourceAddress });
            hasFinished = true;
            return this.printed;
        } finally {
            await nextTurn();
            const { resources: stored } = register.mock.contexts[0] as Run;
            this.#steps = register.mock.calls.map(([resource, old]) => ({
                resource: stored.get(resource.urn) ?? resource,
                old,
            }));
            const reached = this.#steps
                .filter(({ resource }) => stored.has(resource.urn))
                .map(({ old }) => old);
            const kept = hasFinished ? [] : this.resources.filter((old) => !reached.includes(old));
            this.resources = [...stored.values(), ...kept];
            for (const spy of [...spies, register]) spy.mockRestore();
        }
    }

    /** Lists the resources that the program declares, with their inputs, by deploying it to a copy of the stack. */
    async listSteps(program = mfa()): Promise<readonly Step[]> {
        const copy = this.copy();
        // A refused resource is listed too, so that its check can be run again.
        await copy.up(program).catch(() => undefined);
        expect(copy.#steps.length).toBeGreaterThan(1);
        return copy.#steps;
    }

    /** Starts a provider process. Its credentials default to those of the stack's own account. */
    startProvider(connect: Connect = connectTo(this.account, this.sourceAddress)): ProviderProcess {
        return new ProviderProcess(this.resources, connect);
    }

    async preview(program = mfa(), connect?: Connect): ReturnType<ProviderProcess["preview"]> {
        return this.startProvider(connect).preview(await this.listSteps(program));
    }

    /** Asserts that a deployment fails without writing to the account, and returns the message. */
    async expectRefusal(program: Program, options: UpOptions = {}): Promise<string> {
        const { account = this.account } = options;
        const before = account.snapshot();
        const { message } = await rejection(this.up(program, options));
        expect(account.snapshot()).toBe(before);
        return message;
    }

    /** Asserts that a preview refuses the program too, in the same words, and that only one resource does. */
    async expectEarlyRefusal(program: Program): Promise<string> {
        const [provider, before] = [this.startProvider(), this.account.snapshot()];
        const message = await this.expectRefusal(program);
        const previewed = await rejection(provider.preview(this.#steps));
        const withoutTimes = (text: string): string => text.replaceAll(/[\d-]+T[\d:.]+Z/g, "");
        expect(withoutTimes(previewed.message)).toBe(withoutTimes(message));
        expect(this.account.snapshot()).toBe(before);
        return message;
    }

    find(name: string): StoredResource {
        const resource = this.resources.find((candidate) => candidate.name === name);
        if (resource === undefined) throw new Error(`The stack has no resource "${name}".`);
        return resource;
    }

    /** Removes resources from the state, as `pulumi state delete` does. */
    forget(...names: readonly string[]): void {
        const forgotten = names.map((name) => this.find(name));
        this.resources = this.resources.filter((resource) => !forgotten.includes(resource));
    }

    /** Removes stored properties from all resources, to get the state of a release that did not have them. */
    omitProperties(...names: readonly string[]): void {
        const omit = (values = {}) =>
            Object.fromEntries(Object.entries(values).filter(([name]) => !names.includes(name)));
        this.resources = this.resources.map((resource) => ({
            ...resource,
            outputs: omit(resource.outputs),
            checkedInputs: omit(resource.checkedInputs),
        }));
    }

    getCredentials(client: string): { certificatePem: string; privateKeyPem: string } {
        const { certificatePem, privateKeyPem } = revealSecrets(
            this.find(`account-client-${client}`).outputs,
        );
        return { certificatePem: String(certificatePem), privateKeyPem: String(privateKeyPem) };
    }

    /** Returns "everybody" for an open account, or else the clients whose certificates in this state it admits. */
    listAdmitted(account: OutscaleAccount = this.account, sourceAddress = OUTSIDE): string[] {
        if (account.admits({ sourceAddress })) return ["everybody"];
        const clients = this.resources.flatMap(({ name }) => /^account-client-(.+)/.exec(name)?.[1] ?? []);
        return clients.sort().filter((client) => {
            const certificate = decodeCertificatePem(this.getCredentials(client).certificatePem);
            return account.admits({ sourceAddress, certificate });
        });
    }
}

export function connectTo(account: OutscaleAccount, sourceAddress = OUTSIDE): Connect {
    const { client } = startProcess(account, { sourceAddress, now: () => new Date() }).context;
    return () => client;
}

/** Returns a function that gives each test its own copy of a stack, which is deployed only once. */
export function deployOnce(program: Program): () => Promise<AccountStack> {
    const stack = new AccountStack();
    let deployed: Promise<unknown> | undefined;
    return async () => {
        await (deployed ??= stack.up(program));
        return stack.copy();
    };
}

export const openDeployed = deployOnce(mfa());
