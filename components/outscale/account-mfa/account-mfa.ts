/**
 * Defines the AccountMfa component, which guards an OUTSCALE account by certificates, addresses and its policy for
 * keys.
 */
import * as pulumi from "@pulumi/pulumi";
import type { AccessKey } from "../../../provider/outscale/classes/access-key";
import type { AccountMfaArgs } from "./args";
import { createClients, type Client } from "./clients";
import { reportCredentialChanges } from "./credential-changes";
import { createBundles, createProfiles } from "./profiles-and-bundles";
import { buildSavedOutputHints } from "./hints";
import { readSavedOutputs, buildOutputsToSave } from "./outputs/saved-outputs";
import { validateComponentOptions } from "./options";
import { createPlan } from "./plan";
import { withMaskedSecrets } from "./secrets";
import { createAccessKeys, prepareTrustedSession, requireTrustedSession } from "./session";
import type { Setup } from "./setup";
import { createAccessRules, createFinalProof, createFirstProof, retireDefaultRules } from "./close-account";
import { trackActiveKeys, trackExposedAuthorities, warnAboutAccount } from "./warnings";
import { Component } from "../../shared/component";
import type { Context } from "../../shared/children/context";
import { createAuthorities } from "./authority";
import { chooseOperator } from "./operator";
import { accountSchema, type AccountSettings } from "./schema";
import { listValidCertificates, type ValidClientCertificate } from "./outputs/valid-certificates";

/** A client's certificate as the component's output. */
export interface ClientOutput {
    /** The current certificate. */
    readonly certificatePem: string;
    /**
     * PKCS#8 PEM if the component generated the key, otherwise as given; absent if the key is held elsewhere.
     * @secret
     */
    readonly privateKeyPem?: string | undefined;
}

/** An access key as the component's output. */
export interface AccessKeyOutput {
    readonly accessKeyId: string;
    /**
     * Absent if the component took over an existing key.
     * @secret
     */
    readonly secretKey?: string | undefined;
}

/**
 * Makes an OUTSCALE account require client certificates, or admit only some addresses and trusted keys. It checks the
 * planned rules, then creates them, and a CA if there are `clients`. A live check (a "proof") verifies that these rules
 * admit every caller in `protect`. Only then are the default rules, which admit anyone, deleted ("retired"). A final
 * proof runs before any other deletion, and before the optional policy for keys: expiry, the trusted session, or the
 * secure mode. Destroying the component relaxes the account's API access policy, then restores the default rules.
 */
export class AccountMfa extends Component {
    /** The PEM certificates of the accepted CAs, starting with the CA that issues new certificates. */
    public readonly authorityPems: pulumi.Output<string[]>;
    /** Ids of the CAs on the account, in the same order. */
    public readonly caIds: pulumi.Output<string[]>;
    /**
     * Ids of the component's rules, by name: `<rule>-<authority>` (such as `certificate-1`), `backup`, or a name in
     * `addresses`.
     */
    public readonly ruleIds: pulumi.Output<Record<string, string>>;
    /** Certificates and private keys of the clients, by name; encrypted in state. */
    public readonly certificates: pulumi.Output<Record<string, ClientOutput>>;
    /** Every client certificate that has not expired, including replaced ones and those of removed clients. */
    public readonly validCertificates: pulumi.Output<ValidClientCertificate[]>;
    /** The id and criteria of each account rule that this component does not declare. Such rules admit callers too. */
    public readonly otherRules: pulumi.Output<string[]>;
    /** The component's access keys, by name, with their secrets; encrypted in state. */
    public readonly accessKeys: pulumi.Output<Record<string, AccessKeyOutput>>;

    /** PKCS#12 files, base64, by client; encrypted in state. */
    public readonly bundles: pulumi.Output<Record<string, string>>;

    constructor(name: string, args: AccountMfaArgs, opts: pulumi.ComponentResourceOptions = {}) {
        super({ type: "portcullis:index:AccountMfa" }, name, withMaskedSecrets(name, args, opts));
        validateComponentOptions(this, name, opts);
        const settings = this.parseArgs(args, accountSchema);
        const setup = createCertificates(this.createChildContext(settings), settings, opts);
        const plan = createPlan(setup);
        const { caIds, rules } = createAccessRules(setup, plan);
        const sessionBaseline = prepareTrustedSession(setup, plan);
        const accessKeys = createAccessKeys(setup, plan, sessionBaseline);
        const firstProof = createFirstProof(setup, plan, rules);
        const retiredRules = retireDefaultRules(setup, plan, firstProof, accessKeys);
        const finalProof = createFinalProof(setup, plan, rules, firstProof, retiredRules);
        const policy = requireTrustedSession(setup, plan, sessionBaseline, accessKeys, finalProof);
        createProfiles(setup, accessKeys, policy ?? finalProof);

        this.bundles = createBundles(setup);
        this.authorityPems = pulumi.output(setup.authorities.accepted.map((ca) => ca.certificatePem));
        this.caIds = pulumi.output(caIds);
        this.ruleIds = pulumi.output(Object.fromEntries(rules.map((rule) => [rule.name, rule.ruleId])));
        this.certificates = toCertificatesOutput(setup.clients);
        this.validCertificates = listValidCertificates(setup, plan.certificateList);
        this.accessKeys = toAccessKeysOutput(accessKeys);
        this.otherRules = finalProof.otherRules;
        warnAboutAccount(setup, this.otherRules);
        reportCredentialChanges(setup);
        this.registerOutputs(buildOutputsToSave(selectStoredOutputs(this, setup), setup, finalProof));
    }
}

/** Declares the authorities and the clients' certificates, and chooses the one that Pulumi presents. */
function createCertificates(context: Context, args: AccountSettings, opts: pulumi.ResourceOptions): Setup {
    const savedOutputs = readSavedOutputs(context.parent, context.readChildren);
    const hints = buildSavedOutputHints(context, Object.keys(args.clients ?? {}), opts, savedOutputs);
    const authorities = args.clients ? createAuthorities(context, args.authority, hints) : { accepted: [] };
    const clients = createClients(context, args.clients ?? {}, authorities);
    const operator = chooseOperator(args, clients, savedOutputs);
    return { ...context, args, savedOutputs, hints, authorities, clients, operator };
}

/** Leaves out the secret outputs, which the children's states already contain. */
function selectStoredOutputs(component: AccountMfa, setup: Setup): pulumi.Inputs {
    const { authorityPems, caIds, ruleIds, otherRules, validCertificates } = component;
    const [activeKeys, exposedAuthorities] = [trackActiveKeys(setup.args), trackExposedAuthorities(setup)];
    return { activeKeys, exposedAuthorities, authorityPems, caIds, ruleIds, otherRules, validCertificates };
}

function toCertificatesOutput(clients: readonly Client[]): AccountMfa["certificates"] {
    const entries = clients.map(({ name, certificatePem, privateKeyPem }) => {
        return [name, { certificatePem, ...(privateKeyPem && { privateKeyPem }) }] as const;
    });
    return pulumi.secret(Object.fromEntries(entries));
}

function toAccessKeysOutput(keys: ReadonlyMap<string, AccessKey>): AccountMfa["accessKeys"] {
    const toOutput = ({ accessKeyId, secretKey }: AccessKey) => ({ accessKeyId, secretKey });
    return pulumi.secret(Object.fromEntries([...keys].map(([name, key]) => [name, toOutput(key)])));
}
