/** The warning of CertIssuers about zones that one hosted zone cannot serve. */
import { expect, test } from "@jest/globals";
import { CertIssuers } from "../../../../../components/kubernetes/cert-issuers/cert-issuers";
import { preview } from "../../../../../sdk/testing";
import { acme } from "../../../../support/kubernetes/issuer-arguments";
import { useQuietConsole } from "../../vault/scripted-providers";

useQuietConsole();

test.each<[string[], boolean, string | undefined]>([
    [["example.org", "example.net"], false, "example.org and example.net"],
    [["a.co.uk", "www.b.co.uk"], false, "a.co.uk and b.co.uk"],
    [["a.example.org", "b.example.org", "other.test"], false, "example.org and other.test"],
    [["a.example.org", "b.example.org", "example.org"], false, undefined],
    [["a.shop.co.uk", "b.shop.co.uk"], false, undefined],
    [["example.org", "example.net"], true, undefined],
])("the zones %j, with followCnames %j", async (zones, followCnames, domains) => {
    const { warnings } = await preview(() => {
        new CertIssuers("certs", acme({ zones, followCnames }));
    });
    const expected = domains && expect.stringContaining(`No hosted zone contains ${domains},`);
    expect(warnings).toEqual(expected === undefined ? [] : [expected]);
});
