/** Decides which profile applies if none is named: the one that octl has marked, or `default`. */
import { PortcullisError } from "../../shared/errors";
import { joinNamesTruncated } from "../../shared/text/join-names";
import type { ProfileMarks } from "./profiles";
import { nameSetting } from "../../shared/text/naming";

/** Several profiles claim to be the default, and nothing shows which account is meant. */
export class AmbiguousProfile extends PortcullisError {
    /** The profile that octl has marked, as a shell's argument. */
    public readonly example: string;

    constructor({ path, names }: ProfileMarks) {
        const marked = joinNamesTruncated(
            names.map((name) => JSON.stringify(name)),
            10,
        );
        const example = names.find((name) => /^\w[\w.-]*$/.test(name)) ?? "<name>";
        const conflict =
            names.length > 1
                ? `${path} marks ${marked} as octl's default, and only one can be`
                : `octl uses the profile ${marked} of ${path}, and older tools use the profile "default"`;
        super({
            code: "InvalidConfiguration",
            property: "profile",
            problem: `It is not clear which OUTSCALE account is meant: ${conflict}.`,
            remedy: `Name the profile, for example with \`pulumi config set ${nameSetting("profile")} ${example}\`, or with \`profile\` of an explicit provider.`,
        });
        this.example = example;
    }
}

/**
 * Returns the marked profile, or `default` if there is no mark.
 * @param describeTarget returns where a profile leads, or undefined if it does not exist or has no access key
 * @throws AmbiguousProfile if another mark or the profile `default` leads elsewhere
 */
export function chooseDefaultProfile(
    marks: ProfileMarks | undefined,
    describeTarget: (profile: string) => string | undefined,
): string {
    if (marks === undefined) return "default";
    const [marked, ...others] = marks.names;
    const target = describeTarget(marked);
    if ([...others, "default"].some((name) => (describeTarget(name) ?? target) !== target))
        throw new AmbiguousProfile(marks);
    return marked;
}
