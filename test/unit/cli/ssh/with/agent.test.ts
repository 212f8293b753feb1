/** What the agent of `ssh with` lists, and how long its certificates last. */
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { preferEd25519, startAgent } from "../../../../../cli/ssh/with/agent";
import { encodeStrings } from "../../../../../provider/ssh/wire";
import { readValidityMs } from "../../../../../workloads/ssh/certificates/certificate";
import { createCertifiedKey } from "../../../../../workloads/ssh/certificates/certified-key";
import { certified, localAuthority } from "../../../../support/ssh/ssh-authority";
import { useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const certify = async (publicKey: string) => {
    const content = { publicKey, validAfter: new Date(0), validBefore: new Date(300_000) };
    return { certificates: [(await certified(localAuthority(), content)).certificate] };
};

test.each([
    ["nistp256", "ed25519"],
    ["ed25519", "nistp256"],
])(
    "lists a certificate for %s and then for %s, also if the user's own agent is gone",
    async (first, second) => {
        const keys = [await createCertifiedKey(certify)];
        const ordered = first === "ed25519" ? preferEd25519(keys) : keys;
        const path = join(createFolder(), "agent");
        const agent = await startAgent(path, () => Promise.resolve(ordered), `${path}-gone`);
        const socket = connect(path);
        socket.write(encodeStrings(Buffer.from([11])));
        const answer = String(await once(socket, "data"));
        socket.destroy();
        agent.close();
        expect(answer.match(/\w+(?=-cert-v01)/g)).toEqual([first, second]);
    },
);

test("a signer that refuses Ed25519 still gives a certificate, whose validity can be read", async () => {
    const { certificates, fallback } = await createCertifiedKey((key) =>
        key.startsWith("ecdsa-") ? certify(key) : Promise.reject(new Error("refused")),
    );
    expect([certificates.map(readValidityMs), fallback]).toEqual([[300_000], undefined]);
});
