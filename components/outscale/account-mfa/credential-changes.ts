/** Prints, in previews, the changes of access that no rule shows: access keys, a client's other key, and longer lives. */
import * as pulumi from "@pulumi/pulumi";
import { keepRunning } from "../../../provider/engine/classes/internals";
import { UNKNOWN } from "../../../provider/engine/resource";
import {
    describeKeyChange,
    describeLonger,
    listAuditChanges,
    type KeyChange,
} from "../../../provider/outscale/access-key/key-changes";
import { readStoredList } from "../../../provider/outscale/certificates/stored-list";
import { DEFAULT_VALIDITY } from "../../../provider/pki/fields";
import { readIssuedCertificates } from "../../../provider/pki/clients/stored-clients";
import { fingerprintKey } from "../../../provider/pki/valid-certificates";
import { parseCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { readStoredPublicKey } from "../../../provider/pki/x509/request";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";
import { report } from "../../shared/pulumi/warn";
import { listGenerations } from "./authority";
import { isSessionDeployed, wantsSession } from "./outputs/pending-session";
import type { Setup, RawSavedOutputs } from "./setup";

type Outputs = DeployedChild["outputs"];
type Deployed = ReadonlyMap<string, Outputs>;

export function reportCredentialChanges(setup: Setup): void {
    if (!pulumi.runtime.isDryRun()) return;
    keepRunning(async () => {
        // If the state cannot be read, the plan fails with that reason.
        const last = await Promise.all([setup.readChildren(), setup.savedOutputs]).catch(() => undefined);
        if (last === undefined) return;
        const [children, saved] = last;
        const deployed = new Map(children.map(({ suffix, outputs }) => [suffix, outputs]));
        const changes = [
            ...(await listKeyChanges(setup, deployed)),
            ...(await listClientChanges(setup, children, deployed)),
            ...(await listAuthorityChanges(setup, deployed, saved)),
            ...(children.length === 0 ? [] : await listSessionChanges(setup, children, deployed)),
        ];
        const listRows = (sign: "-" | "+", kind: "loss" | "gain") =>
            changes.flatMap(({ who, [kind]: how }) => (how === undefined ? [] : { sign, who, how }));
        const rows = [...listRows("-", "loss"), ...listRows("+", "gain")];
        report({ title: "the account, by key or certificate", rows }, setup.parent);
    });
}

async function resolve(values: object): Promise<Outputs> {
    // The cast is safe: the object is plain, so only its properties can be unknown.
    return (await resolvePlanned(values)).all as Outputs;
}

async function listKeyChanges({ args }: Setup, deployed: Deployed): Promise<readonly KeyChange[]> {
    const planned = new Map<string, Outputs>();
    for (const [name, { tag: _tag, ...key }] of Object.entries(args.accessKeys))
        planned.set(`key-${name}`, await resolve(key));
    const stored = new Map([...deployed].filter(([suffix]) => suffix.startsWith("key-")));
    // A key is renamed by adopting it under the new name, from when its `lifetime` counts.
    for (const [suffix, { adoptId }] of planned) {
        const former = [...stored].find(
            ([name, { accessKeyId }]) => accessKeyId === adoptId && !planned.has(name),
        );
        if (former !== undefined && !stored.has(suffix))
            stored.set(suffix, { ...former[1], since: new Date().toISOString() }).delete(former[0]);
    }
    return [...new Set([...stored.keys(), ...planned.keys()])].map((suffix) => ({
        who: suffix.replace("-", " "),
        ...describeKeyChange(stored.get(suffix), planned.get(suffix), new Date()),
    }));
}

/** A new client has a row in the table of the rules. A key that the component generates anew stays in the stack. */
async function listClientChanges(
    { name, args, clients }: Setup,
    children: readonly DeployedChild[],
    deployed: Deployed,
): Promise<readonly KeyChange[]> {
    const parent = `urn:pulumi:::::portcullis:index:AccountMfa::${name}`;
    const resources = children.map(({ type, suffix, outputs }) => ({
        type,
        name: `${name}-${suffix}`,
        outputs,
        parent,
    }));
    const { list, others } = readStoredList(resources, readIssuedCertificates(resources).clients, []);
    const keys = new Map(
        [...others, ...list]
            .filter(({ status }) => status === "current")
            .map((item) => [item.holder, item.keyFingerprint]),
    );
    const changes = clients.map(async ({ name: who, certificatePem }): Promise<KeyChange[]> => {
        const [client = {}, before, key] = [
            args.clients?.[who],
            deployed.get(`client-${who}`),
            keys.get(who),
        ];
        if (key === undefined) return [];
        const isGiven = "certificatePem" in client;
        const { pem, validity } = await resolve(
            isGiven ? { pem: certificatePem } : { pem: client.csrPem, validity: client.validity },
        );
        const isSameKey =
            pem === undefined
                ? before !== undefined && before.csrPem === undefined
                : key === "" || readKey(pem, isGiven) === key;
        const otherKey = pem === UNKNOWN ? "a private key that is not known yet" : "another private key";
        return [
            { who, gain: isSameKey ? undefined : `with ${otherKey}` },
            { who, gain: isGiven ? undefined : describeLongerValidity(before, validity) },
        ];
    });
    return (await Promise.all(changes)).flat();
}

/** Returns undefined for what is not known, or invalid, which the provider reports. */
function readKey(pem: unknown, isCertificate: boolean): string | undefined {
    try {
        if (typeof pem !== "string") return undefined;
        return fingerprintKey(
            isCertificate ? parseCertificate(pem).publicKey : readStoredPublicKey(pem, "csrPem"),
        );
    } catch {
        return undefined;
    }
}

function describeLongerValidity(
    before: Outputs | undefined,
    validity: unknown = DEFAULT_VALIDITY,
): string | undefined {
    return before && describeLonger("with certificates that last", before.validity, validity);
}

async function listAuthorityChanges(
    { args: { authority }, authorities }: Setup,
    deployed: Deployed,
    { exposedAuthorities }: RawSavedOutputs = {},
): Promise<readonly KeyChange[]> {
    if (authorities.issuer === undefined) return [];
    const wasOutside =
        (Array.isArray(exposedAuthorities) && exposedAuthorities.length === 0) ||
        [...deployed.values()].some((each) => (each.privateKeyFile ?? each.authorityKeyFile) !== undefined);
    const { privateKeyFile, privateKeyPem } = authorities.issuer;
    const isKeyMoved = wasOutside && privateKeyFile === undefined && privateKeyPem !== undefined;
    const moved = isKeyMoved
        ? [{ who: "whoever can decrypt the stack's secrets", gain: "with the CA's private key" }]
        : [];
    if ("certificates" in authority) return moved;
    const numbers = [...deployed.keys()]
        .flatMap((suffix) => /^authority-(\d+)$/.exec(suffix)?.[1] ?? [])
        .map(Number);
    const newest = Math.max(0, ...numbers);
    // A key file outlives its generation.
    const returning = listGenerations(authority).filter(
        (number) => authority.privateKeyFile && number < newest && !numbers.includes(number),
    );
    const { validity } = await resolve({ validity: authority.validity });
    const gain =
        validity === undefined
            ? undefined
            : describeLongerValidity(deployed.get(`authority-${newest}`), validity);
    return [
        ...moved,
        { who: "the CA", gain },
        ...returning.map((number) => ({
            who: `generation ${number} of the CA`,
            gain: "with its earlier certificates, if its key file still exists",
        })),
    ];
}

async function listSessionChanges(
    { args }: Setup,
    children: readonly DeployedChild[],
    deployed: Deployed,
): Promise<readonly KeyChange[]> {
    const [who, policy, keyPolicy] = [
        "every access key",
        findOutputs(children, "policy"),
        args.trustedSession ?? args.expiringKeys,
    ];
    const without = "without a certificate, for calls that do not manage access";
    const wasWaived = isSessionDeployed(children) && children.some(({ suffix }) => suffix.startsWith("ca-"));
    const isWaived = wantsSession(args) && args.clients !== undefined;
    const waiver = {
        who: args.secureMode === true ? "every trusted access key" : who,
        ...(wasWaived && !isWaived && { loss: without }),
        ...(isWaived && !wasWaived && { gain: without }),
    };
    if (keyPolicy === undefined)
        return [waiver, { who, gain: policy && "with a life that the account's policy no longer limits" }];
    const session = await resolve(keyPolicy);
    const gain =
        policy &&
        describeLonger("with a life of up to", policy.maxAccessKeyExpiration, session.maxAccessKeyExpiration);
    return [waiver, { who, gain }, ...listAuditChanges(deployed.get("keys"), session, new Date())];
}
