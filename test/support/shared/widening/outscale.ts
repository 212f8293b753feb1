/** How each argument of AccountMfa can widen access. */
import type { Sweep } from "./sweep";

export const OUTSCALE_SWEEPS: Readonly<Record<string, Sweep>> = {};
