/** Refuses a ProductionVault that would delete a deployed Vault, use the files of another, or start one that cannot be initialised. */
import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { canRunProviders, oncePerRun } from "../../../provider/engine/classes/engine";
import { tryReadBundle } from "../../../provider/pki/x509/file-formats";
import { PortcullisError } from "../../../provider/shared/errors";
import { invalidArgsError, throwIfFailures } from "../../../provider/shared/invalid-args";
import { knowsStackKeys, LOST_STATE_HINT } from "../../pki/keep-signed";
import { checkSignedArgs, explainExhaustedPath } from "../../pki/offline-authority/schema";
import { isObject } from "../../shared/arguments/type-guards";
import type { DeployedContext } from "../../shared/children/context";
import type { ProductionSettings } from "./args";
import { findUnusableKeys } from "./file-checks";
import { INTERMEDIATE_KEY_FILE, locate, type Folder } from "./folder";
import { buildAuthorityArgs } from "./parts";
import { quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

const getFolderOwners = oncePerRun(() => new Map<string, string>());

export function claimFolder({ kind, name }: DeployedContext, { path }: Folder): void {
    if (!canRunProviders()) return;
    const owners = getFolderOwners();
    const owner = owners.get(realpathSync(path)) ?? name;
    const reason = `This is also the folder of "${owner}", whose files have the same names. Give each its own folder.`;
    if (owner !== name) throw invalidArgsError(kind, name, [{ property: "folder", reason }]);
    owners.set(realpathSync(path), name);
}

export async function checkDeployed(
    context: DeployedContext,
    args: ProductionSettings,
    folder: Folder,
): Promise<void> {
    const { kind, name, readChildren } = context;
    const children = await readChildren();
    const suffixes = children.map(({ suffix }) => suffix);
    if (args.rebuild === "nodes" && suffixes.includes("initialization")) {
        const reason = `"nodes" is for a new stack. This stack has initialised its Vault, and would lose the issuer, the auth methods and the recovery shares. Leave ${quoteArgument("rebuild")} out, or select the new stack.`;
        throw invalidArgsError(kind, name, [{ property: "rebuild", reason }]);
    }
    const predecessor = suffixes.includes("authority")
        ? undefined
        : await findPredecessor(context, args, folder);
    if (predecessor !== undefined)
        throw new PortcullisError({
            code: "InvalidInput",
            problem: `${kind} "${name}" is new, but the stack already has this Vault: ${predecessor}. It would be replaced, and its keys lost.`,
            remedy: `If your program declared the child components itself, restore that program: it keeps working. If you renamed a ${kind}, give it ${quoteArgument("aliases", `[{ ${spellArgument("name")}: "<its former name>" }]`)}. For a second Vault, use another name and ${quoteArgument("folder")}.`,
        });
    const { issuer } = folder.signed;
    const adopts =
        args.rebuild !== undefined ||
        [args.cluster, args.initialization, args.issuer].some((part) => part?.adopt === true);
    const keyFile = locate(folder.path, INTERMEDIATE_KEY_FILE);
    const isNew = !suffixes.includes("authority") && !adopts && knowsStackKeys();
    if (isNew && folder.isDefault && existsSync(keyFile)) {
        const reason = `This stack is new, but ${keyFile} exists, so it would share the CA of the stack that made that key. Give each stack its own ${quoteArgument("folder")}. If the key is for this stack, set ${quoteArgument("folder", '"."')}. ${LOST_STATE_HINT}`;
        throw invalidArgsError(kind, name, [{ property: "folder", reason }]);
    }
    const startsEmpty =
        folder.isServerSigned &&
        suffixes.includes("authority") &&
        !suffixes.includes("initialization") &&
        !adopts;
    if (startsEmpty && issuer.content !== undefined && knowsStackKeys()) {
        const reason = `The certificate is for a key that this new Vault does not have. Move it away, run \`pulumi up\`, and sign the CSR in the output ${quoteArgument("issuerRequest")}. ${LOST_STATE_HINT}`;
        throw invalidArgsError(kind, name, [{ property: issuer.path, reason }]);
    }
    // A cluster that has its shares must not wait for a holder whose key has expired since, or for a new intermediate.
    const mayHaveShares =
        children.some(({ type }) => type.endsWith(":VaultCluster")) ||
        args.rebuild !== undefined ||
        args.cluster?.adopt === true;
    if (mayHaveShares) return;
    const reason = explainExhaustedPath(
        checkSignedArgs(buildAuthorityArgs(args, folder).signed ?? {}).certificates,
    );
    if (reason !== undefined)
        throw invalidArgsError(kind, name, [{ property: folder.signed.intermediate.path, reason }]);
    if (folder.isServerSigned) throwIfFailures(kind, name, await findUnusableKeys(args, folder, new Date()));
}

async function findPredecessor(
    { name, readResources }: DeployedContext,
    args: ProductionSettings,
    folder: Folder,
): Promise<string | undefined> {
    const cluster = (await readResources("portcullis:index:VaultCluster")).find(
        ({ outputs: { autoScalingGroupName, initialization } }) =>
            autoScalingGroupName === (args.cluster?.clusterName ?? name) &&
            isObject(initialization) &&
            initialization.serverName === args.serverName,
    );
    if (cluster !== undefined) return `the VaultCluster "${cluster.name}" has the same names`;
    const server = tryReadBundle(folder.signed.server.content);
    const signed = (await readResources("pki:SignedCertificates")).find(
        ({ outputs: { certificates } }) =>
            isObject(certificates) && server.includes(String(certificates.server)),
    );
    if (signed !== undefined) return `"${signed.name}" has the certificate in ${folder.signed.server.path}`;
    const request = (await readResources("pki:CertificateRequest")).find(
        ({ outputs: { privateKeyFile: file } }) =>
            isObject(file) && resolve(String(file.path)) === resolve(folder.path, INTERMEDIATE_KEY_FILE),
    );
    return request && `"${request.name}" has its key in the same folder`;
}
