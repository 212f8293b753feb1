/** Installs the programs of the `gateway` quickstart, and says what it leaves out if one cannot be installed. */
import { certificateDefinitions, gatewayDefinitions } from "../../../test/support/kubernetes/crds";
import type { Missing } from "../../../test/support/shared/skip";
import { findProgram } from "../../pulumi/cli";
import { choosePlugins, MissingProviderError } from "../../pulumi/plugins";
import { findCertManager } from "../../services/kubernetes/cert-manager";
import { findHelm } from "../../services/kubernetes/helm";
import { findKubernetes } from "../../services/kubernetes/kubernetes";
import { findTraefik } from "../../services/kubernetes/traefik";
import { findOpenBao } from "../../services/vault/programs";
import { indentAndWrap, installProgram, requireProgram, type QuickstartContext } from "../steps";

/** Which of the optional parts this machine can run. */
export type Parts = Readonly<Record<"vault" | "helm" | "traefik" | "curl", boolean>>;

const FIRST_RUN = `
The first run installs real servers into ~/.cache/portcullis. Go builds etcd
and cert-manager, which takes over five minutes. Without micromamba it also
builds Kubernetes' API server, which takes ten more.
`;

/** Throws if there can be no cluster. The quick downloads come first, so that nobody waits to learn what is missing. */
export async function installPrograms(context: QuickstartContext): Promise<Parts> {
    context.print(FIRST_RUN);
    const tryInstall = async (name: string, find: () => Promise<object>, consequence: string) => {
        const result = await installProgram(context, name, "a minute", find);
        if (!("missing" in result)) return true;
        context.print(`${indentAndWrap(`${name} is missing: ${String(result.missing)}. ${consequence}`)}\n`);
        return false;
    };
    const withoutVault = "A CA in the cluster will issue in place of Vault.";
    const withoutRequest = "This run ends with the certificate, and sends no request.";
    const vault =
        (await tryInstall("OpenBao", findOpenBao, withoutVault)) &&
        (await tryInstall("Vault's provider", () => findVaultProvider(context), withoutVault));
    const helm = vault && (await tryInstall("Helm", findHelm, "cert-manager will start without its chart."));
    const traefik = await tryInstall("Traefik", findTraefik, withoutRequest);
    const curl = await tryInstall("curl", findCurl, withoutRequest);
    await requireCluster(context);
    return { vault, helm, traefik, curl };
}

async function requireCluster(context: QuickstartContext): Promise<void> {
    try {
        await requireProgram(context, "Kubernetes", "ten minutes", findKubernetes);
        await requireProgram(context, "cert-manager", "five minutes", findCertManager);
        await requireProgram(context, "cert-manager's CRDs", "a minute", certificateDefinitions);
        await requireProgram(context, "Gateway API's CRDs", "a minute", gatewayDefinitions);
    } catch (error) {
        const reason = indentAndWrap(error instanceof Error ? error.message : String(error));
        throw new Error(`${reason}\n\nVault's part needs no cluster: npm run quickstart vault`, {
            cause: error,
        });
    }
}

async function findVaultProvider({ cli }: QuickstartContext): Promise<object> {
    try {
        return await choosePlugins(["vault"], { cli, workDir: process.cwd() });
    } catch (error) {
        if (error instanceof MissingProviderError) return { missing: error.reason };
        throw error;
    }
}

async function findCurl(): Promise<{ readonly path: string } | Missing> {
    const path = await findProgram("curl", process.env.PATH ?? "");
    return path === undefined ? { missing: "it is not on PATH" } : { path };
}
