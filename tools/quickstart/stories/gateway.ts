/** Runs the `gateway` quickstart: from an offline root, through Vault and cert-manager, to `curl` at a Gateway. */
import { copyFileSync, mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { shellQuote } from "../../../provider/shared/text/shell-quote";
import { issued } from "../../../test/support/kubernetes/cert-manager";
import { buildCurlArguments, curlUntilServed } from "../../../test/support/kubernetes/curl";
import { CERTIFICATE, deployGateway, HOST, PROGRAM, type GatewayDeployment } from "../gateway/deployment";
import { installPrograms } from "../gateway/programs";
import { runPulumiProgram } from "../program";
import {
    formatTable,
    indentAndWrap,
    runRefusedStep,
    runStep,
    type QuickstartContext,
    type SuggestedEdit,
} from "../steps";

export const readSource = (): string => readFileSync(PROGRAM, "utf8");

/** A change to the example program that the quickstart invites the user to try. */
export const suggestedEdit: SuggestedEdit = {
    original: `hostname: "${HOST}"`,
    replacement: `hostname: "www.${HOST}"`,
    outcome: "The certificate and the routes follow the listener's new name.",
};

/** The line that the second Gateway copies from the first by mistake. */
const COPIED_LINE = 'certificates: { "shop-tls": { validity: "720h" } },';
const SECOND_GATEWAY = `
new GatewayTls("blog", {
    namespace: "default",
    gatewayClassName: "traefik",
    issuer: { kind: "ClusterIssuer", name: "company" },
    listeners: [{ name: "blog", hostname: "blog.internal.example.org" }],
    ${COPIED_LINE}
});
`;

export async function runSteps(context: QuickstartContext): Promise<void> {
    const parts = await installPrograms(context);
    const deployment = await deployGateway({
        ...context,
        parts,
        scratch: mkdtempSync(join(tmpdir(), "gateway-")),
        skip: () => {
            throw new Error("A part of this quickstart is missing.");
        },
    });
    await showRefusal(context, deployment);
    await (parts.traefik && parts.curl ? showRequest : showCertificate)(context, deployment);
}

async function showRefusal(context: QuickstartContext, { stack }: GatewayDeployment): Promise<void> {
    const { print } = context;
    print("\nNow somebody adds a Gateway for the blog, and copies this line by mistake:\n");
    print(`  ${COPIED_LINE}\n`);
    const program = () => Promise.resolve(runPulumiProgram(context.program, (text) => text + SECOND_GATEWAY));
    const preview = () => stack.preview({ program });
    const expectedError = /also declares the Certificate "shop-tls"/;
    print(await runRefusedStep(context, "pulumi preview, with that line", preview, expectedError));
}

async function showRequest(
    { print, directory, keepsRunning }: QuickstartContext,
    { ports, root }: GatewayDeployment,
): Promise<void> {
    const url = `http://${HOST}:${ports.http}/cart`;
    // With --keep, the user can repeat the command.
    const copy = join(directory, "root.pem");
    copyFileSync(root, copy);
    const shownRoot = keepsRunning === true ? relative(".", copy) : "root.pem";
    const command = buildCurlArguments(url, { root: shownRoot }).map(shellQuote).join(" ");
    print("\nA client that trusts only the root CA reaches the shop through the Gateway:\n");
    print(`  curl ${command.replace("--connect-to", "\\\n    $&")}\n`);
    const { log, body } = await curlUntilServed(url, { root: copy });
    const lines = log.match(/^(< (HTTP|location)|\* +(issuer|expire date|SSL certificate verif)).*/gim) ?? [];
    print(indentAndWrap([...lines, body].join("\n")));
}

async function showCertificate(context: QuickstartContext, { kubernetes }: GatewayDeployment): Promise<void> {
    const { certificate } = await runStep(context, "waiting for the certificate", () =>
        issued(kubernetes.client, CERTIFICATE),
    );
    context.print("\nThe shop's Gateway has a certificate, which cert-manager renews:\n");
    context.print(
        formatTable([
            ["for", (certificate.subjectAltName ?? "").replaceAll("DNS:", "")],
            ["issued by", /^CN=(.*)$/m.exec(certificate.issuer)?.[1] ?? certificate.issuer],
            ["until", certificate.validTo],
        ]),
    );
}
