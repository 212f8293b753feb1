/** Which profile's settings a credential process takes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { parseProfiles } from "../../../../../provider/shared/aws-profiles";
import { addCallingProfile, findCallingProfile } from "../../../../../cli/aws/credentials/calling-profile";
import { SignInFailed } from "../../../../../cli/aws/sign-in/failure";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const CONFIG = String.raw`
[default]
region = us-east-2
[profile other]
credential_process = aws-vault export --format=json other
[profile work] ; by hand
  Region: eu-west-3
  # region = commented-1
  credential_process = "C:\Program Files\portcullis" credentials --user 'CORP\ada l' --url=https://sso.test
  s3 =
    region = nested-1
[profile "work too"]
credential_process = npx portcullis credentials --url https://sso.test --user "CORP\\ada l"
region = eu-north-1
ca_bundle = work.pem
[profile admin]
source_profile = work too
region = ap-south-1
[profile loop]
source_profile = loop
[sso-session legacy]
region = wrong-1
`.replaceAll("\n", "\r\n");
const CREDENTIALS =
    "[legacy]\ncredential_process = portcullis credentials --url https://old.test\nregion = sa-east-1";
const WORK = { url: "https://sso.test", user: String.raw`CORP\ada l` };

test.each([
    ["the first profile with these flags", "default", WORK, { region: "eu-west-3" }],
    ["the selected one among several", "work too", WORK, { region: "eu-north-1" }],
    ["a role's profile over its source", "admin", WORK, { region: "ap-south-1", ca_bundle: "work.pem" }],
    ["one in the credentials file", "loop", { url: "https://old.test" }, { region: "sa-east-1" }],
    ["the selected one if none has these flags", "default", { url: WORK.url }, { region: "us-east-2" }],
])("takes %s", (_title, selected, flags, settings) => {
    expect(findCallingProfile(parseProfiles(CONFIG, CREDENTIALS), selected, flags)).toMatchObject(settings);
});

const [createFolder, setVariable] = [useTemporaryFolders(), useEnvironment()];

test("a failure names the profile that has the flags, and keeps its reason", () => {
    const path = join(createFolder(), "config");
    writeFileSync(path, CONFIG);
    setVariable("AWS_CONFIG_FILE", path);
    setVariable("AWS_SHARED_CREDENTIALS_FILE", `${path}.missing`);
    setVariable("AWS_PROFILE", "work too");
    const failure = new SignInFailed("clock", "It is late.", "Hurry.");
    expect(addCallingProfile(failure, WORK)).toMatchObject({
        reason: "clock",
        message: 'Profile "work too": It is late. Hurry.',
    });
    expect(addCallingProfile(failure, { url: "https://other.test" })).toBe(failure);
});
