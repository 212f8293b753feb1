/** Holds a bundle of certificates against Kubernetes's limit on the size of an object. */
import { invalidInput } from "../../provider/shared/errors";

/** The limit of a ConfigMap. In base64, that much also just fits into the 1.5 MiB that etcd takes. */
const MAX_BUNDLE_BYTES = 1024 * 1024;

/** @throws PortcullisError `InvalidInput` */
export function checkBundleSize(pem: string): void {
    if (Buffer.byteLength(pem) <= MAX_BUNDLE_BYTES) return;
    const problem = "The CA bundle is larger than 1 MiB, which is too much for a Kubernetes object.";
    throw invalidInput(undefined, problem, "Give only the roots that are needed.");
}
