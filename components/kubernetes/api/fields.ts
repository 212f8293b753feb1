/** Defines the fields for Kubernetes's names, labels, images and durations. */
import { z } from "zod";
import { tryParseDuration } from "../../../provider/shared/duration";
import { checkedText, textField } from "../../shared/arguments/fields";
import { allowNoValue, mapOf } from "../../shared/arguments/schema";
import { findImageProblem } from "./image";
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
    /^(?!\.$|\.\.)[\w.-]{1,253}$/,
    'Invalid key in a secret. Use letters, digits, "-", "_" and ".".',
);

export const INVALID_LABEL = "Invalid label. Use at most 63 letters, digits, hyphens, dots and underscores.";

export const labelsField = mapOf(
    textField(isLabelKey, INVALID_LABEL),
    allowNoValue(textField(isLabelValue, INVALID_LABEL)),
);

export const secretNameField = textField(
    isSubdomain,
    "Invalid secret name. Use lower-case letters, digits, hyphens and dots.",
);

export const serviceAccountField = textField(
    isSubdomain,
    "Invalid service account name. Use lower-case letters, digits and hyphens.",
);

/** The AWS provider reads a number as text. */
export const eksClusterField = z.coerce
    .string()
    .regex(
        /^[A-Za-z0-9][\w-]{0,99}$/,
        "Invalid name of an EKS cluster. Give its name, not its ARN: at most 100 letters, digits, hyphens and underscores.",
    );

export const imageField = checkedText(findImageProblem);

export function durationField(example: string): z.ZodString {
    return textField(
        (text) => tryParseDuration(text) !== undefined,
        `Invalid duration. Use a value such as "${example}".`,
    );
}
