/** Defines the fields for Kubernetes's names. */
import { textField } from "../../shared/arguments/fields";
import { isDnsLabel, isSubdomain } from "./names";

export const namespaceField = textField(
    isDnsLabel,
    "Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
);

/** The name of most objects, such as a Secret or a service account. */
export const objectNameField = textField(
    isSubdomain,
    "Invalid name in Kubernetes. Use lower-case letters, digits, hyphens and dots.",
);
