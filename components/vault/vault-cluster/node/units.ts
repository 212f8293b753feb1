/** Renders the systemd units and log rotation of a Vault node, which runs a boot script, a server and an agent. */
import { posix } from "node:path";
import { AUDIT_UNIT, renderAuditUnit, SHIPPED_ROTATION, SHIPPED_TIMER } from "../audit/units";
import { locateServiceSecret, packService } from "./service";
import { LIBRARY_FOLDER, getNodePaths, getProductNames, type NodeSettings } from "./settings";

export interface NodeFile {
    readonly path: string;
    /** The permissions in octal, such as "0644". The owner is root. */
    readonly mode: string;
    readonly text: string;
}

/** The unit that fetches and runs boot.py, which prepares the node and starts the server and the agent. */
export const BOOT_UNIT = "portcullis-boot.service";
export const PYTHON = "/usr/bin/python3";
/** systemd sandboxing options for the services that keep running. */
const SANDBOX_OPTIONS = [
    "NoNewPrivileges=yes",
    "ProtectSystem=strict",
    "ProtectHome=yes",
    "PrivateTmp=yes",
    "PrivateDevices=yes",
    "ProtectClock=yes",
    "ProtectHostname=yes",
    "ProtectKernelLogs=yes",
    "ProtectKernelModules=yes",
    "ProtectKernelTunables=yes",
    "ProtectControlGroups=yes",
    "RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX",
    "RestrictNamespaces=yes",
    "RestrictRealtime=yes",
    "RestrictSUIDSGID=yes",
    "LockPersonality=yes",
    "MemoryDenyWriteExecute=yes",
    "SystemCallArchitectures=native",
    "SystemCallFilter=@system-service",
    "LimitCORE=0",
];

export function buildSystemdFiles(settings: NodeSettings): readonly NodeFile[] {
    const { unit } = getProductNames(settings.product);
    return [
        buildUnitFile(BOOT_UNIT, renderBootUnit(settings)),
        buildUnitFile(unit, renderServerUnit(settings)),
        buildUnitFile("portcullis-agent.service", renderAgentUnit(settings)),
        { path: "/etc/logrotate.d/portcullis", mode: "0644", text: renderLogRotation(settings) },
        // Distributions rotate logs daily, which is too seldom for an audit log that can fill the disk.
        buildUnitFile("logrotate.timer.d/portcullis.conf", [
            "[Timer]",
            ...(settings.audit ? SHIPPED_TIMER : ["OnCalendar=hourly"]),
        ]),
        ...(settings.audit
            ? [
                  buildUnitFile(
                      AUDIT_UNIT,
                      renderAuditUnit(settings, {
                          python: PYTHON,
                          bootUnit: BOOT_UNIT,
                          sandbox: SANDBOX_OPTIONS,
                      }),
                  ),
              ]
            : []),
    ];
}

function buildUnitFile(name: string, lines: readonly string[]): NodeFile {
    return { path: `/etc/systemd/system/${name}`, mode: "0644", text: `${lines.join("\n")}\n` };
}

/** Runs at every boot, because the instance's address may have changed, and is retried until it succeeds. */
function renderBootUnit({ region, tlsSecretArn }: NodeSettings): readonly string[] {
    const secretName = locateServiceSecret(tlsSecretArn).name;
    return [
        "[Unit]",
        "Description=Prepare this instance to be a node of the cluster",
        "Wants=network-online.target",
        "After=network-online.target",
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        "Type=oneshot",
        "RemainAfterExit=yes",
        `ExecStart=${PYTHON} -B ${LIBRARY_FOLDER}/bootstrap.py ${region} ${secretName} ${packService().sha256}`,
        `ExecStart=${PYTHON} -B ${LIBRARY_FOLDER}/boot.py`,
        // `aws ec2 get-console-output` then shows why a node did not start, even if nobody has a shell on it.
        "StandardOutput=journal+console",
        "Restart=on-failure",
        "RestartSec=15",
        "",
        "[Install]",
        "WantedBy=multi-user.target",
    ];
}

/**
 * Renders the server's unit. The server exits if KMS is unreachable at startup, so systemd restarts it every five
 * seconds without limit. A start limit would leave the server down after a one-minute outage.
 */
function renderServerUnit(settings: NodeSettings): readonly string[] {
    const { program, configuration, data, audit: auditLogPath } = getNodePaths(settings);
    const { user } = getProductNames(settings.product);
    return [
        "[Unit]",
        `Description=Server of the cluster ${settings.clusterName}`,
        "Wants=network-online.target",
        `After=network-online.target ${BOOT_UNIT}`,
        `ConditionFileNotEmpty=${configuration}`,
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        "Type=notify",
        `User=${user}`,
        `Group=${user}`,
        `ExecStart=${program} server -config=${configuration}`,
        // A restore unpacks the whole snapshot there, and some distributions keep /tmp in memory.
        "Environment=TMPDIR=/var/tmp",
        "ExecReload=/bin/kill -HUP $MAINPID",
        // Only the main process gets the stop signal. systemd then kills any seal plugin that is left.
        "KillMode=mixed",
        "KillSignal=SIGINT",
        "TimeoutStopSec=30",
        "Restart=always",
        "RestartSec=5",
        "UMask=0077",
        "LimitNOFILE=65536",
        // The server's memory contains secrets, which must never be swapped to disk.
        "MemorySwapMax=0",
        // Vault also writes its audit log to the journal, so the journal must not drop entries.
        "LogRateLimitIntervalSec=0",
        `ReadWritePaths=${data} ${auditLogPath.slice(0, auditLogPath.lastIndexOf("/"))}`,
        // HashiCorp's binary has the file capability CAP_IPC_LOCK, and cannot start unless the unit allows it.
        `CapabilityBoundingSet=${settings.product === "vault" ? "CAP_IPC_LOCK" : ""}`,
        ...SANDBOX_OPTIONS,
        "",
        "[Install]",
        "WantedBy=multi-user.target",
    ];
}

/** Renders the unit of agent.py, which changes and reloads the server's files, as root with few capabilities. */
function renderAgentUnit(settings: NodeSettings): readonly string[] {
    const { tls, configuration } = getNodePaths(settings);
    return [
        "[Unit]",
        `Description=Notices, renewal and health of a node of the cluster ${settings.clusterName}`,
        "Wants=network-online.target",
        `After=network-online.target ${BOOT_UNIT}`,
        "StartLimitIntervalSec=0",
        "",
        "[Service]",
        `ExecStart=${PYTHON} ${LIBRARY_FOLDER}/agent.py run`,
        // The agent speaks for the server, whose own output has the audit log and must stay off the console.
        "StandardOutput=journal+console",
        "Restart=always",
        "RestartSec=5",
        "UMask=0077",
        `ReadWritePaths=${posix.dirname(tls.certificate)} ${posix.dirname(configuration)}`,
        "CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER",
        ...SANDBOX_OPTIONS,
        "",
        "[Install]",
        "WantedBy=multi-user.target",
    ];
}

/**
 * Renders the logrotate rule that keeps the audit log from filling the disk. A reload makes the server reopen the log.
 * Files are rotated as the server's user, because that user could replace the log with a symlink that root would
 * follow.
 */
function renderLogRotation(settings: NodeSettings): string {
    const { audit: auditLogPath } = getNodePaths(settings);
    const { unit, user } = getProductNames(settings.product);
    const lines = [
        `su ${user} ${user}`,
        "daily",
        "maxsize 128M",
        ...(settings.audit ? SHIPPED_ROTATION : ["rotate 14", "compress", "delaycompress"]),
        "missingok",
        "notifempty",
        "create 0600",
        "postrotate",
        `    systemctl reload ${unit}`,
        "endscript",
    ];
    return `${auditLogPath} {\n${lines.map((line) => `    ${line}`).join("\n")}\n}\n`;
}
