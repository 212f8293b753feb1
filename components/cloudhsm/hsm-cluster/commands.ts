/** Formats the commands and instructions for the steps of a CloudHSM cluster's setup that must be done by hand. */
import type { SignedCluster } from "./args";
import type { ClusterStage } from "./plan";
import { spellArgument } from "../../../provider/shared/text/naming";

/**
 * Returns the command that initialises the cluster. The command contains the certificates' text rather than file names,
 * so that the user cannot upload a wrong file. The certificates must be normalised PEM, which needs no shell escaping.
 */
export function formatInitializeCommand(
    flags: string,
    state: string,
    { cluster, authority }: SignedCluster,
): string {
    if (state !== "UNINITIALIZED") return "";
    // PEM starts with hyphens, so the equals signs keep the values from being parsed as options.
    return `aws cloudhsmv2 initialize-cluster ${flags} --signed-cert='${cluster.trim()}' --trust-anchor='${authority.trim()}'`;
}

/** The cluster's state in AWS, and the setup stage that the program's arguments imply. */
export interface SetupProgress {
    /** For example "UNINITIALIZED", "INITIALIZED" or "ACTIVE". */
    readonly state: string;
    /** "requested" until the argument `signed` is set, "signed" until `activated` is set, then "active". */
    readonly stage: ClusterStage;
    /** The IP address of the first HSM. */
    readonly address: string;
}

/** The states that occur only before activation, or during and after deletion. */
const INACTIVE_STATES: readonly string[] = [
    "CREATE_IN_PROGRESS",
    "UNINITIALIZED",
    "INITIALIZE_IN_PROGRESS",
    "INITIALIZED",
    "DELETE_IN_PROGRESS",
    "DELETED",
];

/** Checks whether the cluster was activated. A cluster whose HSMs are being changed also counts as active. */
export function isActive(state: string): boolean {
    return !INACTIVE_STATES.includes(state);
}

/** The commands and the key algorithm follow AWS's user guide. */
const SIGNING_INSTRUCTIONS = `Sign the cluster's certificate request where you keep your certificate authority, away from this platform. Either create an authority for this cluster only:\n  portcullis sign root --common-name "HSM authority" --key-algorithm RSA-2048 --key hsm-authority-key.pem --out customerCA.crt\n  openssl x509 -req -sha256 -days 3649 -in cluster.csr -CA customerCA.crt -CAkey hsm-authority-key.pem -CAcreateserial -out cluster.crt\nOr use an existing intermediate authority. customerCA.crt must then hold its whole chain, at most four certificates:\n  openssl x509 -req -sha256 -days 3649 -in cluster.csr -CA intermediate-ca.pem -CAkey intermediate-ca-key.pem -CAcreateserial -out cluster.crt\n  awk 1 intermediate-ca.pem root-ca.pem > customerCA.crt\ncluster.csr is the output ${spellArgument("certificateRequest")}. Then set signed: { ${spellArgument("cluster")}, ${spellArgument("authority")} } to the text of cluster.crt and customerCA.crt, without any key.`;

/** Describes the next manual step, or returns undefined if none is left. */
export function describeNextStep({ state, stage, address }: SetupProgress): string | undefined {
    if (isActive(state)) {
        return stage === "active"
            ? undefined
            : `The cluster is active. Set activated: true${stage === "signed" ? "" : ", and signed to its certificates"}. The program then declares the resources that need an active cluster.`;
    }
    if (state === "INITIALIZED") {
        return `Activate the cluster. On a machine that can reach it, with every certificate of ${spellArgument("signed.authority")} in /opt/cloudhsm/etc/customerCA.crt, run:\n  sudo /opt/cloudhsm/bin/configure-cli -a ${address}\n  /opt/cloudhsm/bin/cloudhsm-cli interactive\n  aws-cloudhsm > cluster activate\nIt asks you to choose the first administrator's password, which is stored nowhere else. Then set activated: true.`;
    }
    if (state !== "UNINITIALIZED") return `Wait: the cluster is in the state ${state}. Then run this again.`;
    return stage === "requested"
        ? SIGNING_INSTRUCTIONS
        : `The certificates are valid. Upload them with the command in the output ${spellArgument("initializeCommand")}, then run this again for the next step.`;
}
