/** Compares our verdict on a company's authorities with that of OpenSSL and Go on a leaf below them. */
import assert from "node:assert/strict";
import { after, before } from "mocha";
import { checkSignedCertificates } from "../../../provider/pki/offline/check-signed";
import { findVerifiers, verifyWithOpenSsl, type Verifiers } from "../../oracles/pki/verifiers";
import { EC, openOperator, type Operator } from "./signing";
import { foundOrSkip } from "../shared/skip";

/** Registers the hooks of an operator who holds `issuer.csr`, the request that the authorities sign. */
export function useCompanyVerdicts(onOpen: (operator: Operator, verifiers: Verifiers) => void) {
    let operator: Operator;
    let verifiers: Verifiers;

    before(async function () {
        operator = openOperator();
        verifiers = foundOrSkip(this, await findVerifiers());
        operator.request("issuer", "/O=Example/CN=Vault issuer", EC);
        operator.request("leaf", "/O=Example/CN=A leaf", EC);
        operator.write("leaf.ext", "subjectAltName=DNS:shop.apps.example.org\n");
        onOpen(operator, verifiers);
    });
    after(() => {
        operator.close();
    });

    const check = (issuer: string, root: string, intermediate?: string) =>
        checkSignedCertificates(
            [
                {
                    tier: "issuer",
                    property: "issuer",
                    pem: issuer,
                    requests: [operator.read("issuer.csr")],
                    issuesFor: ["apps.example.org"],
                },
                { tier: "root", property: "root", pem: root },
                ...(intermediate === undefined
                    ? []
                    : [{ tier: "intermediate", property: "intermediate", pem: intermediate } as const]),
            ],
            new Date(),
        );

    async function assertVerdict(chain: readonly string[], isAccepted: boolean): Promise<void> {
        const [authorities, roots] = [chain.slice(0, -1).join(""), chain.at(-1) ?? ""];
        operator.write("issuer.pem", authorities);
        const leaf = operator.openssl(
            ..."x509 -req -in leaf.csr -CA issuer.pem -CAkey issuer.plain -extfile leaf.ext".split(" "),
        );
        const presented = { roots, chain: leaf + authorities };
        const verdicts = [await verifyWithOpenSsl(presented), await verifiers.go(presented)];
        assert.equal(
            verdicts.every((verdict) => verdict === "valid"),
            isAccepted,
            verdicts.join("\n"),
        );
        const { problems, warnings } = check(authorities, roots);
        assert.equal(problems.length === 0, isAccepted, JSON.stringify(problems));
        if (!isAccepted) return;
        const strict = await verifiers.openssl(presented, "-auth_level", "2");
        assert.equal(
            warnings.some(({ problem }) => problem.includes("Strict clients")),
            strict !== "valid",
            strict,
        );
    }

    return { check, assertVerdict };
}
