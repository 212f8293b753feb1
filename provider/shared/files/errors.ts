/** Creates the errors about AWS and OUTSCALE config files and their profiles. No error quotes a file's content. */
import { PortcullisError } from "../errors";
import { adviseOnFile, errorCode } from "../error-code";
import { nameArgument } from "../text/naming";

/** Creates an error whose message adds that nothing has been written. */
export function fileNotWrittenError(problem: string, remedy: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        property: "path",
        problem: `${problem}; nothing has been written.`,
        remedy,
    });
}

/** Rewords a file system error as, for example, "The file … cannot be read". Returns other errors unchanged. */
export function wrapFileError(path: string, verb: string, error: unknown): unknown {
    if (typeof error !== "object" || error === null || !("errno" in error)) return error;
    return new PortcullisError({
        code: "InvalidConfiguration",
        property: "path",
        problem: `${verb === "made" ? "The folder" : "The file"} ${path} cannot be ${verb} (${errorCode(error)}).`,
        remedy: adviseOnFile(error),
    });
}

/** Creates the error for an existing profile that this resource did not write. */
export function profileExistsError({ path }: { readonly path: string }, profile: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "profile",
        problem: `${path} already has a profile ${JSON.stringify(profile)} that this resource did not write; nothing has been written.`,
        remedy: `Give your profile another name, or set ${nameArgument("adopt")} to take it over until this resource is destroyed.`,
    });
}

export function profileChangedError({ path }: { readonly path: string }, profile: string): PortcullisError {
    return fileNotWrittenError(
        `The profile ${JSON.stringify(profile)} in ${path} has changed since it was last read`,
        `Run \`pulumi refresh\`, review the changes in ${nameArgument("driftedKeys")}, and run again to overwrite or remove the profile. ` +
            "To keep the profile, remove the resource from the stack with `pulumi state delete` instead.",
    );
}
