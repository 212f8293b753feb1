/** Tests which answers of an identity provider end a sign-in as throttling. */
import { expect, test } from "@jest/globals";
import { throwIfOutage } from "../../../../../cli/aws/sign-in/unreachable";

const check = (status: number, body: string) => () => {
    throwIfOutage({ status, body }, new URL("https://sso.example.org"));
};

test.each(["<html>Wait.</html>", '{"errorCode":"E0000047"}', '{"error":"too_many_requests"}'])(
    "a 429 with %s is throttling",
    (body) => {
        expect(check(429, body)).toThrow("has received too many");
    },
);

test("the device flow gets its request to slow down", () => {
    expect(check(429, '{"error":"slow_down"}')).not.toThrow();
});
