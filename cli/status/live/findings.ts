/** Runs the checks of `portcullis status --live` so that no finding quotes a secret of the state. */
import type { StateDetails } from "../../../provider/engine/state/exported-state";
import { checkLive, type LiveOptions } from "./check-live";
import type { Finding, State } from "../report";

const MASKED_VERDICTS: Readonly<Record<State, string>> = {
    ok: "passed",
    attention: "found a problem",
    unknown: "could not be finished",
};
const MASKED_LISTS = [
    ["additions", "Something, but the check read secrets, so it is not named."],
    ["unchecked", "A part of a check that read secrets. Its rights are in the reference of `status`."],
] as const;
const MASKED_REMEDY =
    "Run `pulumi preview --refresh --run-program --diff` to see what has changed. Look for added roles and rules in the service itself.";

/** A check that needs the state's secrets is repeated with them, if they are readable. Only its verdict is reported. */
export async function listLiveFindings(
    { state, revealed, outputs }: StateDetails,
    options: LiveOptions,
): Promise<readonly Finding[]> {
    const findings = await checkLive(state.resources, { ...options, outputs });
    const canRepeat = revealed !== undefined && findings.some(({ needsSecrets }) => needsSecrets);
    const repeated = canRepeat
        ? await checkLive(revealed.resources, { ...options, outputs: revealed.outputs })
        : [];
    return findings.map(({ needsSecrets = false, strayPaths: _paths, ...finding }) => {
        const { component, topic } = finding;
        const result = repeated.find((other) => other.component === component && other.topic === topic);
        if (result === undefined || !needsSecrets) return finding;
        const text = [
            `The ${topic} check ${MASKED_VERDICTS[result.state]}. It read secrets, so its details are not shown.`,
            // No preview shows a group that the program lacks.
            ...(result.strayPaths ?? []).map(
                (path) => `${path} is not in the program: delete it with \`bao delete\`.`,
            ),
        ].join(" ");
        const { state, at, modes } = result;
        const masked = MASKED_LISTS.flatMap(([key, line]) => (result[key] ? [[key, [line]] as const] : []));
        const remedy = state === "ok" ? undefined : MASKED_REMEDY;
        return { component, topic, state, text, at, remedy, modes, ...Object.fromEntries(masked) };
    });
}
