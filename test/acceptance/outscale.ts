/** The scenario on OUTSCALE: an account is closed to keys alone, and stays open to this machine's address throughout. */
import assert from "node:assert/strict";
import { isIPv4 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { createOutscaleApi, type ClientCertificate } from "../../provider/outscale/api/client";
import { createHttpsTransport } from "../../provider/outscale/api/https-transport";
import { Declarations } from "../../provider/engine/declarations";
import { findOwnAddress } from "../../provider/outscale/lockout/own-address";
import { loadSettings } from "../../provider/outscale/settings";
import { ACCOUNT } from "../support/outscale/account-program";
import { withEnvironment } from "../support/shared/environment";
import { Project, type Target } from "./project";
import type { Scenario } from "./run";

const certificateSchema = z.object({ certificatePem: z.string(), privateKeyPem: z.string() });
const outputsSchema = z.object({ certificates: z.object({ operator: certificateSchema }) });

export async function createOutscaleScenario(target: Target, signal: AbortSignal): Promise<Scenario> {
    const environment = z.record(z.string(), z.string()).parse({ ...target.environment });
    const settings = await withEnvironment(environment, () => Promise.resolve(loadSettings({})));
    assert.ok(
        settings.certificate === undefined,
        "These credentials have a client certificate. Use a spare account that needs none.",
    );
    const api = createOutscaleApi(settings);
    const project = new Project(target, signal);
    // Pulumi gets exactly the key whose account is compared, and no profile.
    Object.assign(project.variables, {
        HOME: target.directory,
        OSC_ACCESS_KEY: settings.accessKey,
        OSC_SECRET_KEY: settings.secretKey,
        OSC_REGION: settings.region,
        OSC_ENDPOINT_API: settings.endpoint,
    });
    if (settings.caPem !== undefined) {
        project.files["ca.pem"] = settings.caPem;
        project.variables.OSC_CA_FILE = "ca.pem";
    }
    const proxy = environment.PORTCULLIS_SECOND_PROXY ?? "";
    const withoutProxy =
        proxy === "" ? "PORTCULLIS_SECOND_PROXY names no proxy with a second address" : undefined;
    const formatTime = (offsetMs: number) => new Date(Date.now() + offsetMs).toISOString();
    const start = formatTime(-60_000);
    const args = { ...ACCOUNT, keepCockpitRule: true };
    let operator: ClientCertificate;

    const callFromElsewhere = (certificate?: ClientCertificate) =>
        withEnvironment({ https_proxy: proxy, no_proxy: "<-loopback>" }, () =>
            createOutscaleApi(
                { ...settings, ...(certificate && { certificate }) },
                { transport: createHttpsTransport() },
            ).call("ReadApiAccessRules", {}),
        );
    const expectNoAuthority = async () => {
        const { Cas } = await api.call("ReadCas", {});
        assert.ok(
            Cas.length === 0,
            "Somebody may depend on this account's authorities. Use a spare account without any.",
        );
    };
    // A typed address could be wrong. The log has the one from which OUTSCALE was asked for the account's id.
    const findWayBack = async () => {
        const Filters = { QueryDateAfter: start, QueryDateBefore: formatTime(0) };
        const { Logs } = await api.call("ReadApiLogs", { Filters, ResultsPerPage: 1000 });
        const own = Logs.filter(
            (log) => log.QueryAccessKey === settings.accessKey && log.QueryCallName === "ReadAccounts",
        );
        const [sourceIp = "", ...others] = new Set(own.map((log) => log.QueryIpAddress));
        assert.ok(
            isIPv4(sourceIp) && others.length === 0,
            "The API log does not show exactly one address for this key. Use it from one machine with a fixed IPv4 address.",
        );
        args.backupIpRanges = [`${sourceIp}/32`];
        args.protect = [{ client: "operator" }, { name: "this-machine", sourceIp }];
    };
    // An account without certificates depends on this to keep Pulumi in.
    const findAddressByRequest = async () => {
        const context = { client: api, now: () => new Date(), declared: new Declarations(), sleep };
        assert.deepEqual([`${await findOwnAddress(context)}/32`], args.backupIpRanges);
    };
    const rewritePolicy = async () => {
        const { ApiAccessPolicy: policy } = await api.call("ReadApiAccessPolicy", {});
        assert.equal(
            policy.RequireTrustedEnvSecureMode,
            false,
            "Use a spare account whose policy shows the secure mode as off.",
        );
        const written = await api.call("UpdateApiAccessPolicy", {
            ...policy,
            RequireTrustedEnvSecureMode: false,
        });
        assert.deepEqual(written.ApiAccessPolicy, policy);
    };
    const readTrust = async () => {
        const { AccessKeys } = await api.call("ReadAccessKeys", {});
        for (const { Trusted, ExpirationDate } of AccessKeys)
            assert.ok(Trusted === false || (Trusted && ExpirationDate));
    };
    const deploy = async () => {
        await project.configure("account", { args });
        ({ operator } = outputsSchema.parse(await project.up()).certificates);
    };
    const previewLockout = async () => {
        await project.configure("account", { args: { ...args, rules: {} } });
        await assert.rejects(project.run("pulumi preview"), /would lock out operator/);
    };
    // A restored rule has a new id.
    const survey = async () => [
        ...(await api.call("ReadApiAccessRules", {})).ApiAccessRules.map(
            ({ Description, IpRanges, CaIds, Cns }) =>
                `rule "${Description}" for ${[...IpRanges, ...CaIds, ...Cns].sort().join(" ")}`,
        ),
        ...(await api.call("ReadCas", {})).Cas.map(({ CaId }) => `authority ${CaId}`),
    ];

    return {
        service: "outscale",
        location: project.redact(`${settings.region} at ${settings.endpoint}`),
        creates: `- a certificate authority, and an access rule for its two clients;
- an access rule for this machine's address, as the way back.
Meanwhile, the rule that admits every address is deleted. Cockpit's rule stays, if there is one.`,
        remains: "The rule that admits every address comes back with a new id.",
        project,
        readAccountId: async () =>
            (await api.call("ReadAccounts", {})).Accounts.map(({ AccountId }) => AccountId).join(", "),
        survey,
        settleMs: 60_000,
        steps: [
            ["the account has no authority yet", expectNoAuthority],
            ["the API log shows this machine's address", () => project.retry(10, findWayBack)],
            ["the log has a call by its request id within two minutes", findAddressByRequest],
            ["the policy shows the secure mode, and can be written as it is", rewritePolicy],
            ["each access key says whether it is trusted", readTrust],
            ["a second address gets in with the key alone at first", callFromElsewhere, withoutProxy],
            ["AccountMfa is deployed", deploy],
            ["it then shows no change", () => project.run("pulumi preview --diff --expect-no-changes")],
            [
                "the second address is refused with the key alone",
                () => project.retry(5, () => assert.rejects(callFromElsewhere(), { status: 401 })),
                withoutProxy,
            ],
            ["it gets in with the key and the certificate", () => callFromElsewhere(operator), withoutProxy],
            ["this machine still gets in with the key alone", survey],
            ["a preview refuses to lock the operator out", previewLockout],
        ],
    };
}
