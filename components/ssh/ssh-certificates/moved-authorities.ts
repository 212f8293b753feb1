/** Refuses a change to the `vault` argument of SshCertificates that would replace all its SSH CAs (docs/adr/0014). */
import { invalidArgsError } from "../../../provider/shared/invalid-args";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { assertSafeRename } from "../../shared/children/labels";
import type { DeployedContext } from "../../shared/children/context";
import { nameArgument, quoteArgument, spellArgument } from "../../../provider/shared/text/naming";

const HOW_TO_MOVE = `declare a second SshCertificates with the new setting, switch the clients to its ${quoteArgument("signer")}, and then remove this one.`;

const MOUNT_TYPE = "vault:index/mount:Mount";

/**
 * Refuses a move of the authorities between KMS and Vault, or to another path in Vault.
 * @param mountsPath the declared parent path of the authorities' mounts in Vault, or undefined for KMS
 * @param isDefaultPath whether `mountsPath` is derived from the component's name, so that a rename would change it
 */
export async function checkAuthoritiesNotMoved(
    deployed: DeployedContext,
    mountsPath: string | undefined,
    isDefaultPath: boolean,
): Promise<void> {
    const children = await deployed.readChildren();
    const mount = children.find(({ type }) => type === MOUNT_TYPE);
    if (mountsPath !== undefined && isDefaultPath && mount !== undefined)
        await assertSafeRename(deployed, {
            property: "vault.mounts",
            planned: mountsPath,
            child: mount.suffix,
            read: readParentPath,
            effect: "The CAs would be deleted, and replaced by new ones.",
        });
    await deployed.guard(() => {
        refuseMovedAuthorities(deployed.name, mountsPath, children);
    });
}

function readParentPath({ path }: DeployedChild["outputs"]): string | undefined {
    return typeof path === "string" ? path.slice(0, path.lastIndexOf("/")) : undefined;
}

/** Throws `InvalidInput` if hosts already trust the deployed authorities, and none of them is at `mountsPath`. */
export function refuseMovedAuthorities(
    name: string,
    mountsPath: string | undefined,
    children: readonly DeployedChild[],
): void {
    // The child `settled-…` is a Lambda invocation that installs the CAs. Until it exists, no host trusts them.
    if (!children.some(({ suffix }) => suffix.startsWith("settled-"))) return;
    // A location is a parent path in Vault, or undefined for KMS.
    const deployedLocations = children.flatMap(({ type, outputs }) => {
        if (type === "aws:kms/key:Key") return [undefined];
        return type === MOUNT_TYPE ? (readParentPath(outputs) ?? []) : [];
    });
    if (deployedLocations.length === 0 || deployedLocations.includes(mountsPath)) return;
    const [deployedPath] = deployedLocations;
    const [location, remedy] =
        deployedPath === undefined
            ? ["in KMS", `Remove ${nameArgument("vault")}`]
            : [
                  `in Vault at "${deployedPath}"`,
                  `Set vault: { ${spellArgument("mounts")}: "${deployedPath}" }`,
              ];
    const reason = `The CAs are ${location}, and their keys cannot move: they would be deleted while clients still use them. ${remedy}. To move, ${HOW_TO_MOVE}`;
    throw invalidArgsError("SshCertificates", name, [{ property: "vault", reason }]);
}
