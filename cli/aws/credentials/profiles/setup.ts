/** Implements `portcullis credentials setup`, which writes a profile for each role, and `roles --profiles`. */
import { fstatSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { findQuotingProblem } from "../../../../provider/aws/profile/command-line";
import { findCliCommand, shortenPath } from "../../../../provider/aws/profile/command-path";
import { findConfigFile, listOverridingKeys } from "../../../../provider/aws/profile/config-file";
import { PROFILE_NAME } from "../../../../provider/aws/profile/inputs";
import { findSection, readSection } from "../../../../provider/aws/profile/section";
import { parseSettings } from "../../../../provider/aws/profile/settings";
import { isRoleArn, isSamlProviderArn } from "../../../../provider/shared/iam/arn";
import { expandHome, readProfileFile } from "../../../../provider/shared/files/location";
import { changeFile } from "../../../../provider/shared/files/store";
import { isRegion } from "../../../../provider/shared/region";
import { formatColumns } from "../../../shared/terminal/columns";
import { buildRequest, usageError, type ParsedArgs } from "../flags";
import { refuseIgnoredOptions } from "../ignored-options";
import { resolveNetwork } from "../network";
import { printSync } from "../output";
import { setUpSignIn } from "../provider-settings";
import { fetchRoles, type Role } from "../roles";
import { formatProfileCommand, listOptions, planProfiles, type Setup } from "./plan";

const NO_REGION = "The profiles need a region: set --region, such as eu-west-3.";

export async function runSetup(args: ParsedArgs): Promise<string> {
    const request = buildRequest(args, undefined);
    const network = resolveNetwork(args, request);
    // With `--role` there is no sign-in, so check its options before they are written.
    refuseIgnoredOptions(args, request.provider.kind);
    setUpSignIn(args, request, network);
    const defaultRegion = request.region ?? network.sts?.regions.find(isRegion);
    // Refuse before a sign-in. With `--role` there is none, and the profiles may have a region already.
    if (defaultRegion === undefined && args.flags.role === undefined) throw usageError(NO_REGION);
    if (!PROFILE_NAME.test(args.flags.profile ?? "default"))
        throw usageError("--profile must be 1 to 100 letters, digits and _ @ + . : / -");
    const path = expandHome(findConfigFile(process.env));
    const setup = { ...(await prepareSetup(args)), defaultRegion };
    if (args.flags.profile !== undefined && setup.roles.length > 1)
        throw usageError(
            `--profile names one profile, but there are several roles: ${setup.roles.map(({ role }) => role).join(", ")}. Give one of these ARNs as --role, or leave out --profile to get a profile for each.`,
        );
    const profiles = await changeFile(
        path,
        { now: () => new Date(), sleep: setTimeout },
        async (before = "") => {
            // The AWS CLI cannot read a file that starts with a byte order mark.
            const { text, profiles: result } = await planProfiles(before.replace(/^\uFEFF/, ""), path, setup);
            const sections = result.map(({ name }) => readSection(findSection(text, name, path)) ?? "");
            if (sections.some((section) => parseSettings(section).region === undefined))
                throw usageError(NO_REGION);
            return { text, write: [], remove: [], result };
        },
    );
    for (const notice of profiles.flatMap((each) => [each.notice, each.regionNotice]))
        if (notice !== undefined) printSync(2, `portcullis: ${notice}\n`);
    if (args.switches.has("json")) return `${JSON.stringify(profiles)}\n`;
    const rows = formatColumns(
        profiles.map(({ name, change }) => [name, change]),
        2,
        Infinity,
    );
    const example = `aws sts get-caller-identity --profile ${profiles[0]?.name ?? ""}`;
    return [`Profiles in ${path}:`, ...rows, `Try: ${example}\n`].join("\n");
}

/** Formats the profiles to append to the config file. The AWS CLI cannot read a file that has a name twice. */
export async function formatMissingProfiles(args: ParsedArgs): Promise<string> {
    const setup = await prepareSetup(args);
    const defaultPath = expandHome(findConfigFile({}));
    const [output, file] = [fstatSync(1), statSync(defaultPath, { throwIfNoEntry: false })];
    const isOutput = output.ino === file?.ino && output.dev === file.dev;
    const path = isOutput ? defaultPath : expandHome(findConfigFile(process.env));
    const before = (await readProfileFile({ path, realPath: path })) ?? "";
    const { text, profiles } = await planProfiles(before, path, setup);
    const sections = profiles.map(({ name, notice }) => {
        if (notice !== undefined) printSync(2, `portcullis: ${notice}\n`);
        // The newline is for a file that ends without one.
        if (findSection(before, name, path).section === undefined)
            return `\n${readSection(findSection(text, name, path)) ?? ""}`;
        printSync(2, `portcullis: ${path} has the profile ${name} already. \`setup\` updates it.\n`);
        return "";
    });
    return sections.join("");
}

/** Checks the command that all profiles share, and then finds the roles. */
async function prepareSetup(given: ParsedArgs): Promise<Setup> {
    const flags = { ...given.flags };
    // AWS tools run the command from any folder. An `--askpass` program without a slash is looked up in PATH.
    for (const name of ["askpass", "ca", "client-secret-file"] as const) {
        const path = flags[name];
        if (path !== undefined && (name !== "askpass" || /[/\\]/.test(path)))
            flags[name] = shortenPath(resolve(expandHome(path)));
    }
    const args = { ...given, flags };
    const program = await findCliCommand(process.cwd());
    const problem = findQuotingProblem(formatProfileCommand([...program, ...listOptions(args)]));
    if (problem !== undefined) printSync(2, `portcullis: Each profile ${problem}\n`);
    const isOverridden = async (name: string) => (await listOverridingKeys(name, process.env)).length > 0;
    return { program, args, roles: await findRoles(given), isOverridden };
}

/** Returns the roles in `--role`, or else those that the provider lists. `idp` is only set where it is needed. */
async function findRoles(args: ParsedArgs): Promise<readonly Role[]> {
    const { role: list, idp: givenIdp } = args.flags;
    if (list !== undefined) {
        // A role's name may contain a comma. PowerShell passes a list with spaces.
        const arns = [...new Set(list.split(/[,\s]+(?=arn:)/))];
        if (!arns.every(isRoleArn) || (givenIdp !== undefined && !isSamlProviderArn(givenIdp)))
            throw usageError("--role and --idp take ARNs, such as arn:aws:iam::123456789012:role/deployer.");
        return arns.map((role) => ({ role, idp: givenIdp }));
    }
    const { roles, allRoles } = await fetchRoles(args);
    return roles.map(({ role, idp }) =>
        allRoles.some((other) => other.role === role && other.idp !== idp) ? { role, idp } : { role },
    );
}
