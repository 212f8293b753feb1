/** Defines the fields for Kubernetes's names and labels. */
import { textField } from "../../shared/arguments/fields";
import { mapOf } from "../../shared/arguments/schema";
import { isDnsLabel, isLabelKey, isLabelValue, isSubdomain } from "./names";

export const namespaceField = textField(
    isDnsLabel,
    "Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
);

/** The name of most objects, such as a Secret or a service account. */
export const objectNameField = textField(
    isSubdomain,
    "Invalid name in Kubernetes. Use lower-case letters, digits, hyphens and dots.",
);

export const secretKeyField = textField(
    /^[-._A-Za-z0-9]{1,253}$/,
    'Invalid key in a secret. Use letters, digits, "-", "_" and ".".',
);

const INVALID_LABEL = "Invalid label. Use at most 63 letters, digits, hyphens, dots and underscores.";

export const labelsField = mapOf(
    textField(isLabelKey, INVALID_LABEL),
    textField(isLabelValue, INVALID_LABEL),
);
