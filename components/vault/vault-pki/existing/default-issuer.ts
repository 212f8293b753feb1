/** Keeps VaultPki from moving others' roles to another root, which a change of the mount's default issuer would do. */
import { z } from "zod";
import { isSameAuthority } from "../../../../provider/pki/x509/issuance";
import { parseCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import type { DeployedChild } from "../../../shared/state/find-deployment";
import type { Claim } from "../../ownership/claims";
import { formatContents } from "../../ownership/decision";
import { deriveIssuerName } from "../authority/issuer";
import { readChildText } from "./objects";
import { describeAll, hasAuthority, isOwnKey, listForeignRoles, type Survey } from "./survey";
import { nameArgument } from "../../../../provider/shared/text/naming";

export function suggestOtherMount(): string {
    return `set another ${nameArgument("mount")}, or use CertIssuers alone to get certificates from the existing CA`;
}

const roleSchema = z.object({ issuer_ref: z.string() });

/** Returns no claim if the update leaves the default issuer as the state has it. */
export async function claimDefaultIssuer(
    survey: Survey,
    children: readonly DeployedChild[],
    warn: (message: string) => void,
): Promise<readonly Claim[]> {
    const { lookups, issuer } = survey;
    const { mount } = survey.settings;
    if (isUnchanged(survey, children) && !(await mayResetDefault(survey))) return [];
    const findDefault = async () => {
        const current = (await hasAuthority(survey)) ? await lookups.readDefaultIssuer(mount) : undefined;
        return (
            current && { ...current, isOwn: isOwnKey((await lookups.listKeys(mount))[current.key_id] ?? "") }
        );
    };
    const what = `The default issuer of the mount "${mount}"`;
    const ofOthers: Claim = {
        what,
        property: "mount",
        alternative: `${suggestOtherMount()}. To share the mount, its other users must name their issuer in each role's \`issuer_ref\`, and make this component's the default`,
        async find() {
            const current = await findDefault();
            // An issuer without a key, such as an imported root, signs for nobody.
            if (current === undefined || current.isOwn || current.key_id === "") return undefined;
            const roles = await describeFollowers(survey);
            const name = JSON.stringify(current.issuer_name || current.issuer_id);
            return {
                obstacle: `is ${name}, which VaultPki did not create${roles && `. It signs for ${roles}`}`,
            };
        },
    };
    const usedByOthers: Claim = {
        what,
        property: "signed",
        alternative: `pin each role to today's issuer first: \`bao patch ${mount}/roles/<name> issuer_ref=<issuer>\`. Once its clients trust the new root, set that back to "default"`,
        async find() {
            const current = await findDefault();
            if (issuer === undefined || current?.isOwn !== true) return undefined;
            const root = parseCertificate(issuer.parents.root);
            const keepsRoot = current.ca_chain.some((pem) => isSameAuthority(parseCertificate(pem), root));
            if (keepsRoot && deriveIssuerName(current.certificate) === issuer.name) return undefined;
            const roles = await describeFollowers(survey);
            if (roles === "") return undefined;
            const name = current.issuer_name || current.issuer_id;
            if (!keepsRoot)
                return {
                    obstacle: `is "${name}". It also signs for ${roles}, which ${nameArgument("signed")} would move to another root`,
                };
            warn(
                `The new issuer, which has the same root, will also sign for ${roles}. To keep a role on today's issuer: \`bao patch ${mount}/roles/<name> issuer_ref=${name}\`.`,
            );
            return undefined;
        },
    };
    return [ofOthers, usedByOthers];
}

/** If others have chosen their own issuer, `up --refresh` would undo that, and the stored state does not show it. */
async function mayResetDefault({ issuer, lookups, settings }: Survey): Promise<boolean> {
    if (issuer === undefined) return false;
    // An update without a change must work while Vault is down. A refresh does not.
    const keys = await lookups.listKeys(settings.mount).catch(() => ({}));
    return !Object.values<string>(keys).every(isOwnKey);
}

function isUnchanged(
    { issuer, stored, settings: { mount } }: Survey,
    children: readonly DeployedChild[],
): boolean {
    const read = (suffix: string, output: string) => readChildText(children, suffix, output);
    // The mount's URLs and other settings apply to its default issuer too. `tidy` is the last of them.
    if (stored.mount !== mount || read("tidy", "backend") !== mount) return false;
    if (issuer === undefined) return true;
    return (
        read("issuer", "issuerName") === issuer.name &&
        read("chain", "certificate")?.includes(issuer.parents.root.trim()) === true &&
        read("issuers", "default") === read("issuer", "issuerId")
    );
}

/** Names others' roles that sign with whichever issuer is the default. Returns "" if there are none. */
async function describeFollowers(survey: Survey): Promise<string> {
    const { mount } = survey.settings;
    const followers = await Promise.all(
        (await listForeignRoles(survey, mount)).map(async (name) => {
            const role = roleSchema.safeParse(
                await survey.lookups.readExisting(`${mount}/roles/${name}`),
            ).data;
            return (role?.issuer_ref || "default") === "default" ? [name] : [];
        }),
    );
    return formatContents(describeAll("role", followers.flat()));
}
