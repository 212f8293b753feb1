/** One ordinary life of VaultBackup, on the real AWS provider and a real Kubernetes API server. */
import { describeLife } from "../../support/aws/lives/life";
import { VAULT_BACKUP } from "../../support/vault/snapshot/vault-backup-life";

describeLife(VAULT_BACKUP);
