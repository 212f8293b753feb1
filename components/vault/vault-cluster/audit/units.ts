/** Renders what a node needs to send its audit log: the shipper's unit, and how the log is rotated for it. */
import { posix } from "node:path";
import {
    LIBRARY_FOLDER,
    getNodePaths,
    getProductNames,
    SETTINGS_FILE,
    type NodeSettings,
} from "../node/settings";

export const AUDIT_UNIT = "portcullis-audit.service";

/** Renames the log and leaves it as it is. Only the shipper deletes a file, since only it knows what was sent. */
export const SHIPPED_ROTATION = ["rotate 1000000", "dateext", "dateformat -%s", "nocompress", "noolddir"];

/** The shipper frees the disk file by file, so no file may grow for long. Distributions delay the timer by hours. */
export const SHIPPED_TIMER = ["OnCalendar=*:0/5", "AccuracySec=1m", "RandomizedDelaySec=0"];

/** Renders the unit of audit.py. It runs as the server's user, who owns the log, without the server's other files. */
export function renderAuditUnit(
    settings: NodeSettings,
    common: { readonly python: string; readonly bootUnit: string; readonly sandbox: readonly string[] },
): readonly string[] {
    const { audit, data, tls } = getNodePaths(settings);
    const { unit, user } = getProductNames(settings.product);
    return [
        "[Unit]",
        `Description=Audit log of a node of the cluster ${settings.clusterName}`,
        "Wants=network-online.target",
        // A shutdown reverses the order: the server stops first, then the shipper, and only then DNS and the network.
        `After=network-online.target nss-lookup.target systemd-resolved.service ${common.bootUnit}`,
        `Before=${unit}`,
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        `User=${user}`,
        `Group=${user}`,
        `ExecStart=${common.python} -B ${LIBRARY_FOLDER}/audit.py ${SETTINGS_FILE}`,
        "StandardOutput=journal+console",
        "TimeoutStopSec=75",
        "Restart=always",
        "RestartSec=5",
        "UMask=0077",
        "StateDirectory=portcullis-audit",
        `ReadWritePaths=${posix.dirname(audit)}`,
        `InaccessiblePaths=${data} ${posix.dirname(tls.privateKey)}`,
        "CapabilityBoundingSet=",
        ...common.sandbox,
        "",
        "[Install]",
        "WantedBy=multi-user.target",
    ];
}
