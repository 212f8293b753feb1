/** The life of VaultBackup on Pulumi's own Kubernetes provider, with the changes that only that provider makes. */
import { describeLife } from "../../../support/aws/lives/life";
import { VAULT_BACKUP } from "../../../support/vault/snapshot/vault-backup-life";

describeLife({
    ...VAULT_BACKUP,
    plugins: { ...VAULT_BACKUP.plugins, realKubernetes: true },
    ownCase:
        "takes the manual's program with every pod setting, other CAs and a new name, and returns to Pod Identity",
});
