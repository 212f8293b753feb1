/** Tests whom a key's options admit, with the verdicts that the rehearsal confirms on a real sshd. */
import { expect, test } from "@jest/globals";
import { describeLogins } from "../../../../../components/ssh/ssh-key-rotation/access";
import { admitsCaller } from "../../../../../provider/shared/access/admits";
import { ADMITTING_OPTIONS, CLIENT, DENYING_OPTIONS } from "../../../../support/ssh/key-options";

function admitsClient(keyOptions: string): boolean | undefined {
    const tag = { key: "RotateSSHKeys", value: "True" };
    const gate = describeLogins("ssh", [{ user: "ec2-user", tag, keyOptions }]);
    return admitsCaller(gate, { principal: "ec2-user", address: CLIENT }, new Date());
}

test.each(ADMITTING_OPTIONS)("'%s' admits the client", (keyOptions) => {
    expect(admitsClient(keyOptions)).toBe(true);
});

test.each(DENYING_OPTIONS)("'%s' keeps the client out", (keyOptions) => {
    expect(admitsClient(keyOptions)).toBe(false);
});
