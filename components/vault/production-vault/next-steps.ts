/** Words the next step of a ProductionVault in terms of its files. Its parts print the commands that sign. */
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { locatePage } from "../../../provider/shared/manual";
import { listAwaitedFiles, type Folder } from "./folder";
import { quoteArgument } from "../../../provider/shared/text/naming";

export const REBUILD_STEP = `The nodes are not initialised. Restore a snapshot with \`portcullis snapshot rebuild\`, then set ${quoteArgument("rebuild")} to "adopt": see "Vault's region" in ${locatePage("docs/emergency/lost.md")}.`;

export function formatAuthorityHandIn(folder: Folder): string {
    return [
        `Put the signed files ${formatPlace(folder)}, but not the root's key.`,
        ...listAwaitedFiles(folder).map(([path, what]) => `The next run also needs ${path}: ${what}.`),
        "Then set VAULT_CLIENT_CERT and VAULT_CLIENT_KEY to an administrator's certificate and key, and run `pulumi up`.",
    ].join("\n");
}

export function formatIssuerHandIn(folder: Folder): string {
    return `Then put issuer.pem ${formatPlace(folder)}, and run \`pulumi up\`.`;
}

/** Says how to finish the renewal of each administrator who has a file with the next certificate. */
export function listRenewalSteps({ successors }: Folder): readonly string[] {
    return successors.map(
        ({ path, currentPath }) =>
            `Once ${path} is deployed and has signed in, run \`mv ${shellQuote(path)} ${shellQuote(currentPath)}\`, move the new key over the old one too, and run \`pulumi up\`.`,
    );
}

function formatPlace({ path }: Folder): string {
    return path === "." ? "next to the program" : `into ${path}`;
}
