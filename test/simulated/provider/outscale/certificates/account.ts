/** An AccountMfa on the simulated engine, with a clock to move, and the certificates that its holders keep. */
import { X509Certificate } from "node:crypto";
import { afterEach, beforeEach, expect, jest } from "@jest/globals";
import { decodeCertificatePem } from "../../../../../provider/pki/x509/pem";
import { AccountMfa, type AccountMfaArgs, type ValidClientCertificate } from "../../../../../sdk";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { OutscaleAccount } from "../../../../../emulators/outscale";
import { OUTSIDE, putRule } from "../../../../support/outscale/outscale";
import type { Pair } from "../../../../support/pki/certificates";
import { Calendar } from "../../../../support/years/calendar";
import { SimulatedStack, type StackOptions } from "../../../../support/years/simulated-stack";
import { previewChange } from "../../../../../sdk/testing/preview";
import { ARGS } from "../../../../unit/provider/outscale/account-stack";
import { StagedAccount } from "../../../../support/outscale/staged-account";

export type Change = { readonly [Name in keyof AccountMfaArgs]?: AccountMfaArgs[Name] | undefined };

export const flatten = (...texts: readonly unknown[]): string => texts.join(" ").replaceAll(/\s+/g, " ");
export const readSerial = ({ certificatePem }: Pair): string =>
    new X509Certificate(certificatePem).serialNumber.slice(-8);

/** Starts each test on 2031-01-01, and returns a function that lets days pass. */
export function useCalendar(): (days: number) => void {
    let calendar: Calendar;
    beforeEach(() => {
        calendar = new Calendar(1);
    });
    afterEach(() => {
        calendar.close();
    });
    return (days) => {
        calendar.passMinutes(days * 24 * 60);
    };
}

export class Account extends SimulatedStack {
    #args: Change = ARGS;

    declare(change: Change = {}) {
        return (): object => {
            const { certificates, validCertificates } = new AccountMfa("account", {
                ...this.#args,
                ...change,
            });
            return { certificates, validCertificates };
        };
    }

    /** Changes the program for good, and returns what its update prints, in one line. */
    async deploy(change: Change = {}, options: StackOptions = {}): Promise<string> {
        const { error, printed } = await this.up(this.declare(change), { skipPreview: true, ...options });
        expect(error).toBeUndefined();
        this.#args = { ...this.#args, ...change };
        return flatten(...printed);
    }

    async preview(change: Change = {}): Promise<{ printed: string; changed: readonly string[] }> {
        const spies = (["log", "warn"] as const).map((method) =>
            jest.spyOn(console, method).mockReturnValue(),
        );
        try {
            const { changes, warnings, messages } = await previewChange(this.declare(change), this.state, {});
            return {
                printed: flatten(...warnings.map((text) => `warning: ${text}`), ...messages),
                changed: changes.map(({ name }) => name),
            };
        } finally {
            for (const spy of spies) spy.mockRestore();
        }
    }

    /** The casts here and below state the types of the outputs. */
    take(client: string): Pair {
        return Reflect.get(this.outputs.certificates as object, client) as Pair;
    }

    list(): readonly string[] {
        return (this.outputs.validCertificates as ValidClientCertificate[]).map(
            ({ holder, status, serialNumber }) => `${holder} ${status} ${serialNumber.slice(-8)}`,
        );
    }

    /** Returns the value of `inUse` that confirms every client's current certificate. */
    listSerials(): string[] {
        return Object.keys(this.outputs.certificates as object).map((name) => readSerial(this.take(name)));
    }

    /** Asserts that the preview refuses the change, and returns the message. */
    async refuse(change: Change): Promise<string> {
        const refusal = await this.preview(change).then(() => "", flatten);
        expect(refusal).not.toBe("");
        return refusal;
    }

    listExpiries(kind: string) {
        return this.status().report.expiries.filter((expiry) => expiry.kind === kind);
    }

    #open(): OutscaleAccount {
        const [account, state] = [new OutscaleAccount(), this.state.accounts.get("")];
        if (state !== undefined) account.restore(state);
        return account;
    }

    admits({ certificatePem }: Pair): boolean {
        return this.#open().admits({
            sourceAddress: OUTSIDE,
            certificate: decodeCertificatePem(certificatePem),
        });
    }

    /** Adds a rule, as OUTSCALE Support would. */
    admitAddress(address: string): void {
        const [account, state] = [new StagedAccount(), this.state.accounts.get("")];
        if (state === undefined) throw new Error("The stack has no account.");
        account.restore(state);
        putRule(account, { ipRanges: [address] });
        this.state = { ...this.state, accounts: new Map([["", { ...state, ...account.snapshot() }]]) };
    }

    /** Lists the resources that store the private key. */
    findKey({ privateKeyPem }: Pair): readonly string[] {
        return this.state.resources
            .filter(({ outputs, checkedInputs }) =>
                JSON.stringify([revealSecrets(outputs), checkedInputs]).includes(
                    JSON.stringify(privateKeyPem),
                ),
            )
            .map(({ name }) => name);
    }
}

export async function deployAccount(change: Change = {}): Promise<Account> {
    const account = new Account();
    await account.deploy(change);
    return account;
}
