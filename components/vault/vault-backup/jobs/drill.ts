/** Builds the CronJob, seal configuration and NetworkPolicy of VaultBackup's drill (test restore). */
import { parseRange } from "../../../../provider/shared/ranges";
import { findObstacle } from "../../../shared/aws/vpc-egress";
import { locateDownload } from "../../download-hosts";
import type * as pulumi from "@pulumi/pulumi";
import { buildLoginMount, type ResolvedAuth } from "./auth";
import {
    buildConfigMapMount,
    buildCronJobSpec,
    type JobInputs,
    jobLabels,
    metricsEnvironment,
} from "./cron-job";
import { parseKmsKeyRegion } from "./drill-schema";
import type { ObjectNames } from "./names";
import type { BackupSettings, DrillSettings, JobSettings } from "../settings";
import { buildPushgatewayEgress, parsePort } from "./push-metrics";
import { buildDrillResources, parseMebibytes } from "./resources";
import { spellArgument } from "../../../../provider/shared/text/naming";

type ResolvedDrill = pulumi.Unwrap<DrillSettings>;

const SERVER_FOLDER = "/opt/vault";
const SERVER_MOUNT = { name: "server", mountPath: SERVER_FOLDER };
const SERVER_PATH = `${SERVER_FOLDER}/server`;
const PLUGIN_PATH = `${SERVER_FOLDER}/seal-plugin`;
const SEAL_FOLDER = "/etc/vault-seal";
export const SEAL_FILE = "seal.hcl";
/** The only writable volume. It is mounted at /tmp, because Vault stages snapshots in the temporary folder. */
const WORK_FOLDER = "/tmp";
/**
 * Size limit of the volume that holds the Vault or OpenBao executable. Either executable needs less than half of this.
 */
const SERVER_VOLUME_SIZE = "1Gi";

/**
 * Builds the shell command that copies the server's executable and seal plugin out of the Vault or OpenBao image. The
 * executable is looked up on PATH, because its folder varies between releases. `bao` is tried first, because `vault` is
 * only a link in OpenBao's image. The command uses backquotes, because Kubernetes treats `$(…)` as a variable
 * reference.
 */
export function buildCopyCommand(
    target: string,
    plugin?: { readonly from: string; readonly to: string },
): string[] {
    const steps = [
        "program=`command -v bao || command -v vault`",
        `cp -f "$program" ${target}`,
        ...(plugin === undefined ? [] : [`cp -f ${plugin.from} ${plugin.to}`, `chmod 755 ${plugin.to}`]),
    ];
    return ["sh", "-c", steps.join(" && ")];
}

/** Builds the CronJob that restores the newest snapshot to a temporary server, and checks the restored data. */
export function buildDrillJobSpec(
    settings: JobSettings<"vaultNamespace" | "pushMetrics">,
    drill: Omit<ResolvedDrill, "auth" | "seal">,
    names: ObjectNames,
    { roleArn, pod, auth }: JobInputs & { readonly auth: ResolvedAuth },
) {
    const { environment, mount } = buildLoginMount(auth, names.drillSecret);
    const { memory, storage, sealPlugin } = drill;
    const copiedPlugin =
        sealPlugin?.path === undefined ? undefined : { from: sealPlugin.path, to: PLUGIN_PATH };
    return buildCronJobSpec(settings, names, {
        command: "drill",
        schedule: drill.schedule,
        timeoutSeconds: drill.timeoutSeconds,
        roleArn,
        pod,
        environment: {
            PORTCULLIS_SNAPSHOT_SERVER: SERVER_PATH,
            PORTCULLIS_SNAPSHOT_SEAL_FILE: `${SEAL_FOLDER}/${SEAL_FILE}`,
            ...(sealPlugin && {
                PORTCULLIS_SNAPSHOT_SEAL_PLUGIN: sealPlugin.url ?? PLUGIN_PATH,
                PORTCULLIS_SNAPSHOT_SEAL_PLUGIN_SHA256: sealPlugin.sha256,
            }),
            ...(settings.vaultNamespace !== undefined && { VAULT_NAMESPACE: settings.vaultNamespace }),
            PORTCULLIS_SNAPSHOT_WORK_DIR: WORK_FOLDER,
            // Without this setting, the server may call the global STS endpoint, which VPC endpoints do not serve.
            AWS_STS_REGIONAL_ENDPOINTS: "regional",
            // `isolated` is the user's confirmation that the drill can reach only S3, STS and KMS.
            ...(drill.isolated && { PORTCULLIS_SNAPSHOT_ISOLATED: "true" }),
            ...metricsEnvironment(settings),
            ...environment,
        },
        initContainer: {
            name: "server",
            image: drill.image,
            command: buildCopyCommand(SERVER_PATH, copiedPlugin),
            volumeMounts: [SERVER_MOUNT],
        },
        mounts: [
            { ...SERVER_MOUNT, volume: { emptyDir: { sizeLimit: SERVER_VOLUME_SIZE } } },
            buildConfigMapMount("vault-seal", SEAL_FOLDER, names.drillSeal),
            mount,
            {
                name: "work",
                mountPath: WORK_FOLDER,
                writable: true,
                volume: { emptyDir: { sizeLimit: storage } },
            },
        ],
        resources: buildDrillResources(pod?.resources, {
            memory: parseMebibytes(memory),
            volumes: parseMebibytes(storage) + parseMebibytes(SERVER_VOLUME_SIZE),
        }),
    });
}

/** Formats the same `seal` block that VaultCluster writes for its nodes. */
export function formatKmsSealBlock(kmsKeyArn: string): string {
    return `seal "awskms" {\n  region = "${parseKmsKeyRegion(kmsKeyArn)}"\n  kms_key_id = "${kmsKeyArn}"\n}\n`;
}

/** The EKS Pod Identity agent, at its address on every node of an IPv4 or IPv6 cluster. */
const POD_IDENTITY_EGRESS = {
    to: [{ ipBlock: { cidr: "169.254.170.23/32" } }, { ipBlock: { cidr: "fd00:ec2::23/128" } }],
    ports: [{ protocol: "TCP", port: 80 }],
};

/**
 * Builds a NetworkPolicy that denies all ingress, and allows egress only for DNS, HTTPS, the Pushgateway and the Pod
 * Identity agent. The snapshot holds the addresses and passwords of real databases, and the restored server would
 * otherwise connect to those databases.
 * @param urls what the drill may have to reach on another port than 443: the token issuer, and an endpoint for S3
 */
export function buildDrillNetworkPolicy(
    settings: Pick<pulumi.Unwrap<BackupSettings>, "name" | "pushMetrics" | "usesPodIdentity">,
    { egressCidrs }: Pick<ResolvedDrill, "egressCidrs">,
    ...urls: readonly (string | undefined)[]
) {
    const ports = [
        ...new Set([443, ...urls.flatMap((url = "") => (URL.canParse(url) ? [parsePort(url)] : []))]),
    ];
    const to = egressCidrs?.map((cidr) => ({ ipBlock: { cidr } }));
    return {
        podSelector: { matchLabels: jobLabels(settings, "drill") },
        policyTypes: ["Ingress", "Egress"],
        egress: [
            { ports: ["UDP", "TCP"].map((protocol) => ({ protocol, port: 53 })) },
            { ...(to && { to }), ports: ports.map((port) => ({ protocol: "TCP", port })) },
            ...(settings.pushMetrics === undefined ? [] : [buildPushgatewayEgress(settings.pushMetrics, to)]),
            ...(settings.usesPodIdentity ? [POD_IDENTITY_EGRESS] : []),
        ],
    };
}

/** Returns a warning if the drill's NetworkPolicy keeps it from its seal plugin. A proxy may still fetch that. */
export function getPluginEgressWarning(
    { egressCidrs }: Pick<ResolvedDrill, "egressCidrs">,
    url: string | undefined,
): string | undefined {
    const [host] = locateDownload("drill.sealPlugin.url", url);
    const obstacle = host && egressCidrs && findObstacle(egressCidrs.map(parseRange), host);
    return obstacle?.isCertain === true
        ? `Within ${spellArgument("drill.egressCidrs")}, the drill cannot download ${spellArgument("drill.sealPlugin.url")} directly. ${obstacle.text}`
        : undefined;
}
