/** What `allowLockout` confirms. */
import { expect, test } from "@jest/globals";
import { deploy } from "../../../../../sdk/testing";
import {
    declare,
    findToken,
    KINDS,
    OIDC,
    REPLACEMENTS,
    ROLES,
    tryChange,
    useGates,
    withDeployRole,
    withWorkloads,
} from "../../../../unit/components/shared/gates/programs";

useGates();

const warned = (text: string) => ({ verdict: "warned", text: expect.stringContaining(text) });

test.each(KINDS.filter((kind) => kind !== "AccountMfa"))(
    "%s warns of a confirmed lock-out, and wants a confirmation to undo it",
    async (kind) => {
        const [original, replaced] = [declare(kind), declare(kind, REPLACEMENTS[kind])];
        const stack = await deploy(original);
        expect(await tryChange(stack, declare(kind, { allowLockout: "from-3f9a12c0" }))).toEqual(
            warned("Remove it"),
        );
        const allowLockout = findToken(await tryChange(stack, replaced));
        const confirmed = declare(kind, () => ({ ...REPLACEMENTS[kind](), allowLockout }));
        expect(await tryChange(stack, confirmed)).toEqual(warned("A lock-out is confirmed"));
        await stack.update(confirmed);
        await stack.update(replaced);
        const undoToken = findToken(await tryChange(stack, original));
        await stack.update(declare(kind, { allowLockout: undoToken }));
        expect((await tryChange(stack, replaced)).verdict).toBe("refused");
    },
    60_000,
);

test("the value for one gate does not confirm another, and the next refusal prints one for both", async () => {
    const stack = await deploy(declare("VaultAccess"));
    const people = { oidc: { ...OIDC, clientId: "bao" } };
    const both = { ...people, ...withWorkloads({}, { issuer: "https://oidc.example.org/staging" }) };
    const allowLockout = findToken(await tryChange(stack, declare("VaultAccess", people)));
    const refused = await tryChange(stack, declare("VaultAccess", { ...both, allowLockout }));
    expect(refused.text).toMatch(/Where: +the workloads'/);
    expect(
        await tryChange(stack, declare("VaultAccess", { ...both, allowLockout: findToken(refused) })),
    ).toEqual(warned("confirmed"));
});

test("the value still holds after a gain, but not after a further loss", async () => {
    const stack = await deploy(declare("FederatedCredentials"));
    const { roles } = withDeployRole({ subjects: ["repo:example/next:*"] });
    const allowLockout = findToken(await tryChange(stack, declare("FederatedCredentials", { roles })));
    const decide = async (other: object) =>
        (await tryChange(stack, declare("FederatedCredentials", { roles: other, allowLockout }))).verdict;
    expect([await decide({ ...roles, audit: ROLES.plan }), await decide({ deploy: roles.deploy })]).toEqual([
        "warned",
        "refused",
    ]);
});
