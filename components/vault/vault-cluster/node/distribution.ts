/** Renders the files that adapt a stock Ubuntu to a Vault node. They do no harm on other images. */
import { getProductNames, type NodeSettings } from "./settings";

export function buildDistributionFiles({ product }: Pick<NodeSettings, "product">) {
    const { user } = getProductNames(product);
    return [
        // After an unattended upgrade of a library, needrestart would restart the server on all nodes within an hour,
        // whatever the quorum. The agent may be restarted at any time, and so gets a patched OpenSSL.
        {
            path: "/etc/needrestart/conf.d/portcullis.conf",
            mode: "0644",
            text: `$nrconf{override_rc}{qr(^${user}\\.service$)} = 0;\n`,
        },
        // rsyslog copies the journal, and thus the audit log, to /var/log/syslog, which is only rotated weekly. This
        // default applies to the rules that follow in alphabetical order, such as rsyslog's.
        { path: "/etc/logrotate.d/portcullis-syslog", mode: "0644", text: "maxsize 256M\n" },
    ];
}
