/** Compares the certificate with which a Gateway serves each host today with the planned one. */
import type { StoredOutputs } from "../../../../provider/engine/classes/stack-state";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { formatDisownCommand, UPSERT } from "../../../shared/kubernetes/conflicts";
import { CERT_MANAGER_GROUP, describeIssuer, type Issuer } from "../../api/issuer";
import { certificateCovers, listenerAccepts } from "../../api/names";
import { getAcmeIssuerName } from "../../cert-issuers/issuers/acme";
import { readAnnotatedIssuer, locateTakeoverSteps } from "../annotations";
import { ANY_HOST } from "../listeners";
import type { GatewayPlan } from "../plan";
import {
    certificateSchema,
    decideWait,
    listServing,
    gatewaySchema,
    listSecrets,
    type ListenerSecret,
} from "../secret-moves";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

const STAGING = getAcmeIssuerName("staging");

/** A listener with its certificate. The user's own has no issuer, and is taken to cover its listeners. */
interface Source extends ListenerSecret {
    readonly issuer: Issuer | undefined;
    readonly names: readonly string[];
    /** Whether cert-manager has created its Certificate from the Gateway's annotations. */
    readonly isAnnotated: boolean;
}
type Review = Readonly<{ failures: readonly CheckFailure[]; warnings: readonly string[] }>;
/** A host that is served today, and that a planned listener accepts. */
type Move = Readonly<{ host: string; from: Source; to: Source }>;

const covers = (names: readonly string[], host: string) =>
    names.some((name) => name === ANY_HOST || certificateCovers(name, host));
const listHosts = (sources: readonly Source[]) =>
    sources.flatMap(({ hostname, names }) => [hostname, ...names]);

function listSources(objects: readonly unknown[]): readonly Source[] {
    const certificates = objects.flatMap((object) => certificateSchema.safeParse(object).data ?? []);
    const specs = new Map(
        certificates.map(({ metadata, spec }) => [`${metadata.namespace}/${metadata.name}`, spec]),
    );
    return objects
        .flatMap((object) => gatewaySchema.safeParse(object).data ?? [])
        .flatMap((gateway) => {
            const annotations = gateway.metadata.annotations ?? {};
            return listSecrets(gateway)
                .filter(({ secret }) => secret !== "")
                .map((listener, _, all) => {
                    const spec = specs.get(listener.secretId);
                    const issuer = spec?.issuerRef ?? readAnnotatedIssuer(annotations, listener.name);
                    const sharing = all.filter(({ secretId }) => secretId === listener.secretId);
                    return {
                        ...listener,
                        issuer,
                        isAnnotated: spec === undefined && issuer !== undefined,
                        names: spec?.dnsNames ?? sharing.map(({ hostname }) => hostname),
                    };
                });
        });
}

function listMoves(before: readonly Source[], after: readonly Source[]): readonly Move[] {
    const ports = [...new Set([...before, ...after].map(({ port }) => port))];
    return [...new Set(listHosts([...before, ...after]))].flatMap((host) => {
        const listUsed = (sources: readonly Source[]) =>
            ports.flatMap((port) => {
                const serving = listServing(sources, { hostname: host, port });
                return serving.find(({ names }) => covers(names, host)) ?? serving[0] ?? [];
            });
        const [old, planned] = [listUsed(before), listUsed(after)];
        const onNewPort = planned.find((listener) => !old.some(({ port }) => port === listener.port));
        return old.flatMap((from) => {
            const to = planned.find(({ port }) => port === from.port) ?? onNewPort;
            return to !== undefined && covers(from.names, host) ? [{ host, from, to }] : [];
        });
    });
}

/** An issuer of the same name in another namespace or API group is another CA. */
function describeCertificate({ issuer, secretId }: Source): string {
    if (issuer === undefined) return `your own certificate in the Secret "${secretId}"`;
    const { name, kind, group = CERT_MANAGER_GROUP } = issuer;
    const namespace = kind.includes("Cluster") ? undefined : secretId.split("/")[0];
    return `a certificate of the ${describeIssuer({ name, kind, namespace })} (${group})`;
}

/** The Gateway changes after its declared Certificates, and cert-manager reissues into the secret that is served. */
function checkReissue(
    { host, from, to }: Move,
    { gateway, certificateSettings }: GatewayPlan,
): string | undefined {
    const next = certificateSettings.find(
        ({ secretName }) => `${gateway.metadata.namespace}/${secretName}` === from.secretId,
    );
    if (next === undefined || covers(next.dnsNames, host) || !covers(to.names, host)) return undefined;
    return `would lose TLS: cert-manager would reissue the secret "${from.secret}" for other names while the Gateway still serves them from it. Keep each listener's name with its host, or give the listener "${from.name}" a new name. With ${nameArgument("certificates")}, instead list the old and the new names in that secret's ${spellArgument("dnsNames")} for one update.`;
}

function checkCertificate({ host, from, to }: Move): string | undefined {
    const lost = `lose TLS: the listener "${to.name}" accepts them, but its certificate is for other names.`;
    // A host that falls to a wider listener, which has no certificate for it, is removed on purpose.
    if (!covers(to.names, host))
        return host !== ANY_HOST && listenerAccepts(from.hostname, to.hostname) ? lost : undefined;
    const [old, planned] = [describeCertificate(from), describeCertificate(to)];
    const isKept = old === planned || (to.issuer === undefined && from.secretId === to.secretId);
    if (isKept || from.issuer?.name === STAGING) return undefined;
    return to.issuer?.name === STAGING
        ? `will get ${planned}, which no browser trusts. Going back needs new certificates, which a rate limit may refuse. Test on a separate Gateway.`
        : `will get ${planned}. If that has another CA than today's, make sure that they trust it first.`;
}

/**
 * Reviews the Certificates that the deployed Gateway owns. They outlast its annotations, and the stack does not have them.
 * @param overwrites whether a declared object takes over an existing one
 */
export function reviewAnnotatedSecrets(
    deployed: readonly StoredOutputs[],
    { gateway: { metadata }, certificates }: GatewayPlan,
    overwrites: boolean,
): Review {
    const secrets = listSources(deployed.map(({ outputs }) => outputs))
        .filter(
            ({ isAnnotated, secret, secretId }) =>
                isAnnotated && secretId === `${metadata.namespace}/${secret}`,
        )
        .map(({ secret }) => secret);
    const target = (names: readonly string[]) =>
        `certificate ${[...new Set(names)].join(" ")} -n ${metadata.namespace}`;
    const taken = secrets.filter((secret) => !overwrites && Object.hasOwn(certificates, secret));
    const left = secrets.filter((secret) => !Object.hasOwn(certificates, secret));
    const reason = `The deployed Gateway has certificates from its annotations, which this stack must take over. Run \`${formatDisownCommand(target(taken))}\`, and then one update with ${UPSERT}. Change nothing else in that update. See ${locateTakeoverSteps()}.`;
    const warning = `cert-manager goes on renewing the certificates from the Gateway's annotations, outside this component. After the update, run \`kubectl delete ${target(left)}\` once no Gateway or pod needs those renewals, and before you put your own certificate into such a secret.`;
    return {
        failures: taken.length > 0 ? [{ property: "listeners", reason }] : [],
        warnings: left.length > 0 ? [warning] : [],
    };
}

/** @param waitForReady the argument, or false if the objects are only rendered */
export function reviewServedHosts(
    deployed: readonly StoredOutputs[],
    plan: GatewayPlan,
    waitForReady: boolean | undefined,
): Review {
    const before = listSources(deployed.map(({ outputs }) => outputs));
    const after = listSources([plan.gateway, ...Object.values(plan.certificates)]);
    const checkSecret = ({ host, to: { secret, secretId, issuer, names } }: Move): string | undefined => {
        const isServed = before.some((old) => old.secretId === secretId && covers(old.names, host));
        if (isServed || !covers(names, host)) return undefined;
        if (issuer === undefined)
            return `move to the Secret "${secretId}", and lose TLS unless it exists and covers them. Check that first. If this program creates it, add it to the component's ${nameArgument("dependsOn")}.`;
        const declared = plan.certificateSettings.find(({ secretName }) => secretName === secret);
        const request = {
            secretName: secret,
            waitForReady,
            waitForCertificates: declared?.issuer.waitForCertificates,
        };
        if (decideWait(deployed, plan, request).isAnnotated) return undefined;
        return `move to the secret "${secret}", and have no TLS until cert-manager has issued its certificate. To have an update of a cluster wait, set ${nameArgument("waitForReady", "true")}.`;
    };
    // Such a move needs no change of the program, so a warning would be too little.
    const checkAnnotated = (move: Move): string | undefined => {
        const problem = move.from.isAnnotated && move.to.issuer !== undefined ? checkSecret(move) : undefined;
        return problem && `${problem} Or keep today's secret: see ${locateTakeoverSteps()}.`;
    };
    // A name that has left the arguments is not masked with them.
    const hadSecrets = deployed.some(({ secretNames }) => secretNames?.includes("spec"));
    const mask = ({ host }: Move) =>
        hadSecrets && !listHosts(after).includes(host) ? "[secret]" : host === ANY_HOST ? "any host" : host;
    const moves = listMoves(before, after);
    const report = (check: (move: Move, plan: GatewayPlan) => string | undefined): readonly string[] => {
        const texts = moves.map((move) => check(move, plan));
        return [...new Set(texts)].flatMap((text) => {
            const hosts = new Set(moves.filter((_, index) => texts[index] === text).map(mask));
            return text === undefined ? [] : `Clients of ${[...hosts].join(", ")} ${text}`;
        });
    };
    return {
        failures: [checkReissue, checkAnnotated]
            .flatMap(report)
            .map((reason) => ({ property: "listeners", reason })),
        warnings: [checkCertificate, checkSecret].flatMap(report),
    };
}
