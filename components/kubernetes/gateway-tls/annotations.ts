/** Refuses cert-manager's annotations in the arguments, and reads those of a deployed Gateway. */
import type { CheckFailure } from "../../../provider/engine/resource";
import { locatePage } from "../../../provider/shared/manual";
import type { Issuer } from "../api/issuer";
import { nameArgument, spellArgument } from "../../../provider/shared/text/naming";

type Annotations = Readonly<Record<string, string>>;

const PREFIX = "cert-manager.io/";
const ISSUER_KEYS = ["issuer", "cluster-issuer", "issuer-kind", "issuer-group"];
/** Lists the listeners for which cert-manager (1.21 or later) issues no certificate. */
const IGNORE_KEY = "ignore-tls-listeners";

export function locateTakeoverSteps(): string {
    return `"Certificates from annotations" in ${locatePage("docs/reference/gateway-tls.md")}`;
}

/** Returns the issuer from which cert-manager gets a listener's certificate because of the annotations, if any. */
export function readAnnotatedIssuer(annotations: Annotations, listener: string): Issuer | undefined {
    const read = (key: string): string | undefined => annotations[`${PREFIX}${key}`];
    const name = read("issuer") ?? read("cluster-issuer");
    const kind = read("issuer-kind") ?? (read("issuer") === undefined ? "ClusterIssuer" : "Issuer");
    const isIgnored = (read(IGNORE_KEY) ?? "").split(",").some((other) => other.trim() === listener);
    return name === undefined || isIgnored ? undefined : { name, kind, group: read("issuer-group") };
}

export function validateAnnotations(annotations: Annotations): readonly CheckFailure[] {
    return Object.keys(annotations)
        .filter((key) => key.startsWith(PREFIX))
        .map((key) => ({ property: `annotations["${key}"]`, reason: explainKey(key.slice(PREFIX.length)) }));
}

function explainKey(key: string): string {
    if (ISSUER_KEYS.includes(key))
        return `With this annotation, cert-manager would create its own certificates for the listeners' secrets. Remove it, and set ${nameArgument("issuer")}.`;
    if (key === IGNORE_KEY)
        return `This annotation does not keep a certificate from being issued. Remove it, and set ${spellArgument("tls.ownCertificate")} on those listeners.`;
    return `cert-manager ignores this annotation, because GatewayTls declares the certificates. Move the setting to ${nameArgument("certificates")}: see ${locateTakeoverSteps()}.`;
}
