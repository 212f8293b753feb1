/** The alerts of GatewayTls and CertIssuers on series as cert-manager has them: when they fire, by Prometheus' own checker. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { buildIssuerAlerts } from "../../../components/kubernetes/cert-issuers/alerts";
import { buildCertificateAlerts } from "../../../components/kubernetes/gateway-tls/alerts";
import { alertChecker, type AlertChecker, type Scene, type Series } from "../../support/vault/alert-scenes";
import { certificateMetrics, type SeriesName } from "../../support/kubernetes/certificate-metrics";
import { foundOrSkip } from "../../support/shared/skip";

const HOUR = 3_600;
const MINUTE = 60;
/** The same for as many steps as any scene has. */
const always = (value: number): string => `${value}+0x1000`;

/** What cert-manager says of a certificate; times are seconds of the scene's clock, 0 where there is none. */
interface Told {
    readonly ready: boolean;
    readonly renewal: number;
    readonly end: number;
}

describe("the alerts about certificates", function () {
    let checker: AlertChecker;
    let seriesName: SeriesName;

    before(async function () {
        checker = foundOrSkip(this, await alertChecker());
        ({ seriesName } = foundOrSkip(this, await certificateMetrics()));
    });

    const certificate = (
        { ready, renewal, end }: Told,
        { name = "shop-tls", namespace = "infra", honours = false } = {},
    ): Series => {
        const issuer = {
            issuer_name: "vault",
            issuer_kind: "ClusterIssuer",
            issuer_group: "cert-manager.io",
        };
        const of = { name, namespace, ...issuer };
        const one = (metric: string, labels = {}): string =>
            seriesName(`certmanager_certificate_${metric}`, { ...of, ...labels }, honours);
        return {
            [one("ready_status", { condition: "True" })]: always(ready ? 1 : 0),
            [one("ready_status", { condition: "False" })]: always(ready ? 0 : 1),
            [one("ready_status", { condition: "Unknown" })]: always(0),
            [one("renewal_timestamp_seconds")]: always(renewal),
            [one("expiration_timestamp_seconds")]: always(end),
        };
    };

    const ofCluster = buildIssuerAlerts([{ name: "vault" }], {});
    const ofNamespace = buildIssuerAlerts([{ name: "vault", namespace: "shop" }], {});
    const group = buildCertificateAlerts(
        { namespace: "infra", gatewayName: "platform" },
        { secretName: "shop-tls", hostNames: ["shop.example.org"] },
        {},
    );

    it("are rules as Prometheus has them", async () => {
        for (const groups of [[group], ofCluster, ofNamespace]) assert.equal(await checker.check(groups), "");
    });

    describe("at a Gateway", () => {
        /** By default: renewed when 15 days are left. */
        const usual: Told = { ready: true, renewal: 10 * HOUR, end: 370 * HOUR };
        /** The shortest that cert-manager takes. */
        const shortest: Told = { ready: true, renewal: 55 * MINUTE, end: 60 * MINUTE };
        const notReady = "The Gateway platform has no certificate that is reported as ready in shop-tls.";
        const renewed = (ago: string): string =>
            `The certificate in shop-tls should have been renewed ${ago} ago.`;
        const left = (time: string): string => `Time until the certificate in shop-tls expires: ${time}.`;

        const scenes: readonly (readonly [string, () => Scene])[] = [
            [
                "silent of a good one until a quarter of its last time has passed",
                () => ({ series: certificate(usual), step: "1h", at: "100h", firing: {} }),
            ],
            [
                "heard once it has, and nobody renewed it",
                () => ({
                    series: certificate(usual),
                    step: "1h",
                    at: "102h",
                    firing: { GatewayCertificateNotRenewed: renewed("3d 20h 0m 0s") },
                }),
            ],
            [
                "the same where the monitor honours labels",
                () => ({
                    series: certificate(usual, { honours: true }),
                    step: "1h",
                    at: "102h",
                    firing: { GatewayCertificateNotRenewed: renewed("3d 20h 0m 0s") },
                }),
            ],
            [
                "louder with the last quarter, and still of the renewal",
                () => ({
                    series: certificate(usual),
                    step: "1h",
                    at: "281h",
                    firing: {
                        GatewayCertificateNotRenewed: renewed("11d 7h 0m 0s"),
                        GatewayCertificateEnding: left("3d 17h 0m 0s"),
                    },
                }),
            ],
            [
                "all of them heard of one that has ended",
                () => ({
                    series: certificate({ ...usual, ready: false }),
                    step: "1h",
                    at: "371h",
                    firing: {
                        GatewayCertificateNotReady: notReady,
                        GatewayCertificateNotRenewed: renewed("15d 1h 0m 0s"),
                        GatewayCertificateEnding: left("-1h 0m 0s"),
                    },
                }),
            ],
            [
                "silent of the shortest while it is renewed and heard of within minutes",
                () => ({ series: certificate(shortest), step: "1m", at: "58m", firing: {} }),
            ],
            [
                "heard of the shortest before it ends",
                () => ({
                    series: certificate(shortest),
                    step: "1m",
                    at: "59m",
                    firing: { GatewayCertificateEnding: left("1m 0s") },
                }),
            ],
            [
                "silent of a new one while it may be issued yet",
                () => ({
                    series: certificate({ ready: false, renewal: 0, end: 0 }),
                    step: "1m",
                    at: "14m",
                    firing: {},
                }),
            ],
            [
                "heard of one that is never issued, but of no end or renewal",
                () => ({
                    series: certificate({ ready: false, renewal: 0, end: 0 }),
                    step: "1m",
                    at: "16m",
                    firing: { GatewayCertificateNotReady: notReady },
                }),
            ],
            [
                "heard where nobody makes a certificate, whatever there is elsewhere",
                () => ({
                    series: {
                        ...certificate(usual, { name: "web-tls" }),
                        ...certificate(usual, { namespace: "shop" }),
                        ...certificate(usual, { namespace: "shop", honours: true }),
                    },
                    step: "1m",
                    at: "16m",
                    firing: { GatewayCertificateNotReady: notReady },
                }),
            ],
            [
                "silent of a good one beside others that ended",
                () => ({
                    series: {
                        ...certificate(usual),
                        ...certificate({ ready: false, renewal: 1, end: 2 }, { name: "web-tls" }),
                        ...certificate({ ready: false, renewal: 1, end: 2 }, { namespace: "shop" }),
                    },
                    step: "1m",
                    at: "1h",
                    firing: {},
                }),
            ],
        ];
        for (const [what, scene] of scenes) {
            it(`are ${what}`, async () => {
                assert.equal(await checker.play([group], scene()), "");
            });
        }
    });

    describe("of issuers", () => {
        const alive = (): Series => ({
            [seriesName("certmanager_clock_time_seconds_gauge")]: "0+60x1000",
        });
        const issuer = (ready: boolean, namespace?: string, honours = false): Series => {
            const metric = `certmanager_${namespace === undefined ? "cluster" : ""}issuer_ready_status`;
            const of = { name: "vault", ...(namespace !== undefined && { namespace }) };
            return Object.fromEntries(
                ["True", "False", "Unknown"].map((condition) => [
                    seriesName(metric, { ...of, condition }, honours),
                    always(condition === (ready ? "True" : "False") ? 1 : 0),
                ]),
            );
        };
        const at = { step: "1m", at: "16m" };
        const clusterSilent = { CertIssuerNotReady: "The ClusterIssuer vault is missing or not ready." };
        const silent = { CertIssuerNotReady: "The Issuer vault is missing or not ready." };

        for (const [what, groups, series, firing] of [
            ["silent of a ready one", ofCluster, () => ({ ...alive(), ...issuer(true) }), {}],
            ["heard of one that is not", ofCluster, () => ({ ...alive(), ...issuer(false) }), clusterSilent],
            ["heard of one that is not there", ofCluster, alive, clusterSilent],
            [
                "heard of cert-manager alone where that is not there",
                ofCluster,
                () => ({}),
                { CertManagerAbsent: "Prometheus has no metrics from cert-manager." },
            ],
            [
                "silent of a ready one in a namespace",
                ofNamespace,
                () => ({ ...alive(), ...issuer(true, "shop") }),
                {},
            ],
            [
                "silent of it where the monitor honours labels",
                ofNamespace,
                () => ({ ...alive(), ...issuer(true, "shop", true) }),
                {},
            ],
            [
                "heard of one in a namespace, though others of its name are ready",
                ofNamespace,
                () => ({ ...alive(), ...issuer(false, "shop"), ...issuer(true, "web"), ...issuer(true) }),
                silent,
            ],
        ] as const) {
            it(`are ${what}`, async () => {
                assert.equal(await checker.play(groups, { ...at, series: series(), firing }), "");
            });
        }
    });
});
