/** Extracts the steps that concern OUTSCALE's access rules from the output of `pulumi preview --json`. */
import { toEngineTypes } from "../../../provider/engine/engine-names";
import { parseResourceName } from "../../../provider/engine/state/exported-state";
import { parsePlanText, type Step } from "../../../provider/review/plan-text";
import { toProperties, toText, type Properties } from "../../../provider/shared/grants/stack";
import { joinNames } from "../../../provider/shared/text/join-names";
import { toShortLine } from "../../../provider/shared/text/one-line";
import { invalidFlagError } from "../../shared/files";

const PREVIEW_REMEDY = "Use the output of `pulumi preview --json`, unchanged.";

type StepKind = "rule" | "retiredRule" | "policy";

/** The types that change who is admitted. Those with `index/` belong to OUTSCALE's own Pulumi provider. */
const TYPES_BY_KIND: readonly (readonly [StepKind, readonly string[]])[] = [
    ["rule", [...toEngineTypes("outscale:ApiAccessRule"), "outscale:index/apiAccessRule:ApiAccessRule"]],
    [
        "policy",
        [...toEngineTypes("outscale:ApiAccessPolicy"), "outscale:index/apiAccessPolicy:ApiAccessPolicy"],
    ],
    ["retiredRule", toEngineTypes("outscale:RetiredApiAccessRule")],
];

/** The operations that only read, or forget, an object. */
const READING_OPERATION = /^(refresh|read|discard)/;

/** What a deployment would do with one resource. */
export interface PreviewStep {
    readonly kind: StepKind;
    readonly name: string;
    /** The name of the resource's provider, or "default". */
    readonly provider: string;
    readonly isUnchanged: boolean;
    /** The resource as it is deployed. Absent if it is new. */
    readonly old: { readonly id: string | undefined; readonly outputs: Properties } | undefined;
    /** The planned inputs, with Pulumi's placeholders for unknown values and secrets. Absent for a deletion. */
    readonly inputs: Properties | undefined;
}

/**
 * @param subject what errors call the text
 * @param provider the provider whose steps to return. It is required if the preview changes several accounts.
 * @throws PortcullisError `InvalidInput` if the text is no preview, or one that failed
 */
export function parsePreview(text: string, subject: string, provider?: string): readonly PreviewStep[] {
    const preview = parsePlanText(text);
    const error = preview?.messages.find(({ severity }) => severity === "error");
    if (error !== undefined) {
        const problem = `${subject} is a preview that failed, so it lacks steps: ${toShortLine(error.text)}`;
        throw invalidFlagError("--preview", problem, "Run `pulumi preview`, and correct what it reports.");
    }
    if (preview?.summary === undefined)
        throw invalidFlagError("--preview", `${subject} is not a complete preview.`, PREVIEW_REMEDY);
    return selectProvider(preview.steps.flatMap(toPreviewStep), provider);
}

function toPreviewStep({ op, urn, oldState, newState }: Step): readonly PreviewStep[] {
    const { type, provider } = newState ?? oldState ?? {};
    const kind = TYPES_BY_KIND.find(([, types]) => types.includes(toText(type)))?.[0];
    if (kind === undefined || READING_OPERATION.test(op)) return [];
    // A provider reference is `<URN>::<id>`. Pulumi calls its default providers "default" or "default_<version>".
    const providerName = parseResourceName(toText(provider).replace(/::[^:]*$/, "")).replace(
        /^default_.*/,
        "default",
    );
    return [
        {
            kind,
            name: parseResourceName(urn),
            provider: providerName,
            isUnchanged: op === "same",
            old: oldState && {
                id: toText(oldState.id) || undefined,
                outputs: toProperties(oldState.outputs),
            },
            inputs: op.startsWith("delete") ? undefined : newState && toProperties(newState.inputs),
        },
    ];
}

function selectProvider(steps: readonly PreviewStep[], provider: string | undefined): readonly PreviewStep[] {
    const names = [...new Set(steps.map((step) => step.provider))].sort();
    if (provider === undefined ? names.length < 2 : names.includes(provider))
        return steps.filter((step) => provider === undefined || step.provider === provider);
    const quotedNames = joinNames(names.map((name) => `"${toShortLine(name)}"`));
    throw invalidFlagError(
        "--provider",
        provider === undefined
            ? "The preview has steps of several providers, which may be those of different accounts."
            : `The preview changes no access rule with the provider "${toShortLine(provider)}".`,
        names.length === 0
            ? "Leave out --provider."
            : `Name this account's provider with --provider. The preview has ${quotedNames}.`,
    );
}
