/** Defines the argument that confirms a lock-out, which components share. */

export interface LockoutArgs {
    /**
     * Confirms a change that is refused because it locks somebody out or lets strangers in. The refusal prints the
     * value, which is valid only for what it lists. Default: none.
     */
    allowLockout?: string; // @neutral
}
