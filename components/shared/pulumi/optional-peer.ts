/** Loads an optional peer dependency on demand, when a program declares a component that needs it. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { PortcullisError } from "../../../provider/shared/errors";
import { isPluginProcess } from "../../../provider/engine/classes/plugin";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { withoutStackTraces } from "./stack-traces";

/** The supported major version of each package. */
const MAJOR_VERSIONS = {
    "@pulumi/aws": 7,
    "@pulumi/kubernetes": 4,
    "@pulumi/tls": 5,
    "@pulumi/vault": 7,
} as const;
export type OptionalPeer = keyof typeof MAJOR_VERSIONS;

const load = createRequire(__filename);

/**
 * Returns the exports of a package, or of its module at `path`. The caller casts them, using a type import.
 * @param component the component's class, for the error, such as "VaultCluster"
 * @param otherwise a sentence for the error that says what to do instead of installing the package
 * @throws PortcullisError InvalidConfiguration if the package is not installed
 */
export function loadOptionalPeer(
    name: OptionalPeer,
    component: string,
    { path, otherwise }: { readonly path?: string; readonly otherwise?: string | undefined } = {},
): unknown {
    const modulePath = path === undefined ? name : `${name}/${path}`;
    const packageSpec = `${name}@${MAJOR_VERSIONS[name]}`;
    // Programs in other languages run this package as a plugin outside the project. Install the peer there.
    const installCommand = isPluginProcess()
        ? `npm install --prefix ${shellQuote(join(__dirname, "../../.."))} ${packageSpec}`
        : `npm install ${packageSpec}`;
    try {
        return withoutStackTraces<unknown>(load(modulePath));
    } catch (cause) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `${component} requires the package ${name}, but ${modulePath} could not be loaded: the package is not installed, or has another version.`,
            remedy: `Install it beside pulumi-portcullis: ${installCommand}.${otherwise === undefined ? "" : ` ${otherwise}`}`,
            cause,
        });
    }
}
