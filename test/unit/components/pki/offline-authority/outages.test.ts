/** Which changes of roots OfflineAuthority refuses after a deployment that did not finish, or has long passed. */
import { expect, test } from "@jest/globals";
import { readDeployedTrust } from "../../../../../components/pki/offline-authority/trust/deployed-trust";
import { findOutages } from "../../../../../components/pki/offline-authority/trust/outages";
import type { ChainHistory } from "../../../../../provider/pki/replaced-chains";
import { parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { daysFromNow } from "../../../../support/pki/certificates";
import {
    deployChanges,
    others,
    renew,
    selectChain,
    tiers,
    useTiers,
} from "../../../provider/pki/history/fixture";

useTiers();

interface Stack {
    readonly history: ChainHistory;
    /** The roots of each record, the oldest first. */
    readonly records: readonly (readonly string[])[];
    /** The chain that a VaultCluster's nodes have. */
    readonly nodes?: string;
}

/** Returns the kinds of the outages that declaring these roots causes, each with its remedy. */
async function declareRoots(
    { history, records, nodes }: Stack,
    day: number,
    ...pems: string[]
): Promise<string> {
    const store = (type: string, suffix: string, outputs: object) => ({
        urn: `urn:pulumi:prod::pki::${type}::acme-${suffix}`,
        type,
        types: type,
        name: suffix,
        suffix,
        formerName: undefined,
        outputs: { ...outputs },
    });
    const resources = [
        store("pki:SignedCertificates", "signed", history),
        ...records
            .map((roots, index) =>
                store("pki:TrustRecord", "trust", { roots: roots.join(""), lists: [], revision: index + 2 }),
            )
            .reverse(),
        ...(nodes === undefined ? [] : [store("vault:TlsFilesCheck", "tls", { certificate: nodes })]),
    ];
    const deployed = await readDeployedTrust(
        {
            readChildren: () => Promise.resolve(resources),
            readResources: (wanted) => Promise.resolve(resources.filter(({ type }) => type === wanted)),
        },
        daysFromNow(day),
    );
    const roots = pems.map((pem) => parseCertificate(pem));
    const declared = {
        certificates: {},
        inUse: [],
        chain: [],
        root: roots[0],
        otherRoots: "",
        roots,
        folder: undefined,
        lists: [],
        bucketName: undefined,
    };
    return findOutages({ declared, lists: [], deployed })
        .map(({ token, remedy }) => `${token} ${remedy}`)
        .join("\n");
}

test("a new root signs only after the deployment that added it has finished", async () => {
    const [old, next, history] = [tiers.root.pem, others.root.pem, deployChanges()];
    expect(await declareRoots({ history, records: [[old], [old, next]] }, 1, next, old)).toMatch(
        /^switch.*has not finished/,
    );
    expect(await declareRoots({ history, records: [[old, next]] }, 1, next, old)).toBe("");
});

test("a root that was renewed for its key is no new root, and one whose server has expired can go at once", async () => {
    const stack = { history: deployChanges(), records: [[tiers.root.pem]] };
    expect(await declareRoots(stack, 1, await renew("root", 4000))).toBe("");
    expect(await declareRoots(stack, 299, others.root.pem)).toMatch(/^switch.*\ndrop/);
    expect(await declareRoots(stack, 300, others.root.pem)).toBe("");
});

test("the old root stays while the move is unfinished, or nodes may have its chain", async () => {
    const [old, next, history] = [tiers.root.pem, others.root.pem, deployChanges([10, selectChain(others)])];
    const moved = { history, records: [[next, old]], nodes: others.server.pem };
    expect(
        await declareRoots(
            {
                history,
                records: [
                    [old, next],
                    [next, old],
                ],
            },
            20,
            next,
        ),
    ).toMatch(/^drop.*has not finished/);
    expect(await declareRoots(moved, 10.5, next)).toMatch(/^drop/);
    expect(await declareRoots(moved, 11, next)).toBe("");
    const nodes = (await renew("server", 400)) + tiers.intermediate.pem;
    expect(await declareRoots({ ...moved, nodes }, 11, next)).toMatch(/^drop/);
});
