/** `portcullis status` asks for attention while Pulumi has yet to delete what a change has replaced. */
import { expect, test } from "@jest/globals";
import { findUnfinishedComponents } from "../../../../cli/status/unfinished";
import { findUnsettledGates } from "../../../../cli/status/unsettled";
import { ATTEMPT_TYPE } from "../../../../provider/engine/engine-names";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";

const type = "portcullis:index:OfflineAuthority";
const parent = `urn:pulumi:prod::shop::${type}::acme`;

function parse(...children: { readonly type: string; readonly [field: string]: unknown }[]) {
    const resources = [
        { urn: parent, type, outputs: { stage: "signed" } },
        ...children.map((child, index) => ({ urn: `${parent}-${index}`, parent, custom: true, ...child })),
    ];
    return parseStateDetails(JSON.stringify({ deployment: { resources } }), "the export");
}

test("two trust records mean that a change of roots has not finished", () => {
    const record = { type: "portcullis:pki:TrustRecord" };
    expect(findUnfinishedComponents(parse(record), [])).toEqual([]);
    expect(findUnfinishedComponents(parse(record, record), [])).toMatchObject([
        { state: "attention", text: expect.stringContaining("change of root CAs") },
    ]);
});

test.each([true, false])(
    "a recorded change is unsettled if a replaced grant is still there: %p",
    (isLeft) => {
        const details = parse(
            { type: ATTEMPT_TYPE, custom: false, outputs: { number: 1 } },
            { type: "portcullis:shared:AccessRecord", outputs: { attempt: 1 } },
            { type: "aws:iam/rolePolicy:RolePolicy", delete: isLeft },
        );
        expect(findUnsettledGates(details).has(parent)).toBe(isLeft);
    },
);
