/** How each argument of the components for Kubernetes and for the offline CAs can widen access. */
import type { Sweep } from "./sweep";

export const KUBERNETES_SWEEPS: Readonly<Record<string, Sweep>> = {};
