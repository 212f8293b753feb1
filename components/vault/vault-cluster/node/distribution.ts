/** Defines what adapts a stock Ubuntu to a Vault node. An image without apt or rsyslog boots all the same. */

export const DISTRIBUTION_FILES = [
    // Only a new image patches a node (docs/adr/0070). This file holds until the timers are masked, late in the boot.
    {
        path: "/etc/apt/apt.conf.d/99portcullis",
        mode: "0644",
        text: 'APT::Periodic::Enable "0";\nAPT::Periodic::Unattended-Upgrade "0";\n',
    },
    // rsyslog copies the journal, and thus the audit log, to /var/log/syslog, which is only rotated weekly. This
    // default applies to the rules that follow in alphabetical order, such as rsyslog's.
    { path: "/etc/logrotate.d/portcullis-syslog", mode: "0644", text: "maxsize 256M\n" },
];

/** Unlike `disable`, `mask` accepts a unit that the image does not have. */
export const MASK_UPDATE_TIMERS = [
    "systemctl",
    "mask",
    "--now",
    "apt-daily.timer",
    "apt-daily-upgrade.timer",
];
