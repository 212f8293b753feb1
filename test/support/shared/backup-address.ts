/** The backup address that README's program reads from the stack's configuration. */

export const BACKUP_CONFIG = { backupAddress: "192.0.2.10/32" };

/** Stands in for `@pulumi/pulumi` where an example runs without a stack's configuration. */
export const WITH_BACKUP_ADDRESS = {
    Config: class {
        require(key: keyof typeof BACKUP_CONFIG): string {
            return BACKUP_CONFIG[key];
        }
    },
};
