/** Finds the names of branches and environments that are a usual one, misspelt in a way that gives no other word. */

const USUAL_NAMES =
    "main master develop development production prod staging stage test release preview sandbox".split(" ");
/** A shorter name without one of its letters may be another word. */
const MIN_LENGTH_TO_DROP = 7;
const BRANCH_OR_ENVIRONMENT = /(?:^|:|@)(?:refs\/heads\/|build_branch:|branch:ref:|environment:)([^:/]+)/g;

/** Two inner letters are swapped, or one is missing. */
const MEANT = new Map(
    USUAL_NAMES.flatMap((name) =>
        Array.from(name.slice(1, -1), (letter, index) => {
            const [start, rest] = [name.slice(0, index + 1), name.slice(index + 2)];
            return [
                ...(rest.length > 1 ? [start + rest.charAt(0) + letter + rest.slice(1)] : []),
                ...(name.length >= MIN_LENGTH_TO_DROP ? [start + rest] : []),
            ].map((written) => [written, name] as const);
        }).flat(),
    ),
);

export function listMisspeltNames(
    claim: string,
    value: string,
): readonly Record<"written" | "meant", string>[] {
    return [...`${claim}:${value}`.matchAll(BRANCH_OR_ENVIRONMENT)].flatMap(([, written = ""]) => {
        const meant = MEANT.get(written.toLowerCase());
        return meant === undefined ? [] : { written, meant };
    });
}
