/** Defines the argument that confirms a lock-out, which all components with a gate share. */

export interface LockoutArgs {
    /**
     * Confirms a change that is refused as a lock-out. The refusal prints the value, which confirms only the losses that
     * it was printed for. Default: none.
     */
    allowLockout?: string;
}
