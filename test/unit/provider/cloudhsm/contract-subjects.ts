/** The resources of CloudHSM, for the test of every resource type. */
import { GENESIS } from "../../../../provider/cloudhsm/ledger/ledger";
import { manifestText } from "../../../../provider/cloudhsm/manifest/manifest";
import { policyDigest } from "../../../../provider/cloudhsm/quorum/policy";
import type { TypeToken } from "../../../../provider/catalogue";
import { makeApprovers, policyOf } from "../../../support/cloudhsm/quorum";
import type { Subject } from "../engine/contract-subject";

const CLUSTER = "cluster-likphkxygsn";
const policy = policyOf(makeApprovers(4), { requesterMayApprove: true });
const operation = { action: "createUser", username: "payments", role: "crypto-user" } as const;
const manifest = manifestText({
    version: 1,
    cluster: CLUSTER,
    requester: "admin1",
    operation,
    policy: policyDigest(policy),
    nonce: "0".repeat(32),
    notAfter: "2999-01-01T00:00:00Z",
    previous: GENESIS,
});

export const cloudhsmSubjects: Readonly<Record<Extract<TypeToken, `cloudhsm:${string}`>, Subject>> = {
    "cloudhsm:QuorumPolicy": {
        inputs: () => ({ cluster: CLUSTER, ...policy, protect: ["admin1"], allowLockout: "from-00000000" }),
        outputs: () => ({ pending: [], isSettled: true, hsmSerials: [] }),
        ignored: ["protect", "allowLockout"],
        replacing: ["cluster"],
    },
    "cloudhsm:ApprovedOperation": {
        inputs: () => ({
            cluster: CLUSTER,
            requester: "admin1",
            operation,
            policy,
            manifest,
            approvals: ["text"],
            ledger: "cloudhsm-ledger.jsonl",
        }),
        outputs: () => ({ digest: "", doneAt: "", approvedBy: [], entry: "", hsmSerials: [] }),
        ignored: ["policy", "approvals"],
        replacing: ["cluster", "requester", "operation", "manifest"],
    },
};
