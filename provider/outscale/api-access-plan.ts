/** The ApiAccessPlan resource: judges the rules as they are planned, before anything on the account is touched. */
import { z } from "zod";
import { changedProperties } from "../shared/changes";
import { commonNameOf } from "../pki/chain";
import { fingerprintSha1 } from "../pki/pem";
import { checkInputs } from "../shared/inputs";
import { UNKNOWN, type CheckFailure, type PlannedInputs, type ResourceType } from "../shared/resource";
import { declaredRule, type DeclaredRule } from "./declared-rule";
import { PLAN } from "./sayings";
import { asFailures, byAddressOnly, plannedRefusal, shutOut, type Probed } from "./planned-access";
import { clientCertificate, shared, type SharedInputs } from "./schemas";
import { holder, openings, openingsOf, whoGetsIn, type Openings } from "./who-gets-in";

const schema = z.object({
    name: z.string().min(1).optional(),
    rules: z.array(declaredRule.omit({ ruleId: true })),
    protect: shared.protect,
    clientCertificates: z.array(clientCertificate).optional(),
    holders: z.array(holder).optional(),
    closes: z.array(z.string()).optional(),
    stays: z.array(z.string()).optional(),
});
type Given = PlannedInputs<z.output<typeof schema>>;

/** What the state keeps: all of it, or, of a plan that speaks for others, the certificates and who gets in. */
export interface ApiAccessPlanInputs extends Partial<Openings> {
    /** What resources call it that leave it to this plan. */
    readonly name?: string | undefined;
    /** The rules that are meant to stay. */
    readonly rules?: DeclaredRule[] | undefined;
    readonly protect?: SharedInputs["protect"] | undefined;
    /** What all resources that name this plan may present. */
    readonly clientCertificates?: SharedInputs["clientCertificates"] | undefined;
}

/**
 * A decision and no object. Whatever depends on it is not begun where it refuses, neither at preview nor, with everything
 * known, at deployment. It does not ask who held which certificate before: that it could only know of the last
 * deployment that was begun, and one that broke has to be taken back. `ApiAccessProof` knows of the last that got to it.
 *
 * With `clientCertificates` it speaks for all resources that name it: they find there whom to spare and what to present.
 * The program says that anew in each run, so the state keeps only the certificates, for a refresh, and who gets in, for
 * the next preview to tell what changes.
 */
export const apiAccessPlan: ResourceType<ApiAccessPlanInputs, ApiAccessPlanInputs, undefined> = {
    token: PLAN,
    schema,

    check(inputs, now, last) {
        const { inputs: declares, failures } = checkInputs(schema, inputs, (planned) => judged(planned, now));
        const { clientCertificates, closes, stays, ...rest } = declares;
        if (clientCertificates === undefined) return { inputs: rest, failures };
        // What is refused may hold certificates that cannot be read, and changes nobody's access.
        if (failures.length > 0) return { inputs: rest, failures, declares };
        const before = openings.safeParse(last).data;
        const own = listed(declares.rules).filter((rule) => !isKept(rule));
        const rules = own.map(opening);
        const openers = {
            rules,
            clients: listed(declares.holders),
            authorities: authoritiesOf(own),
            stays: listed(stays).map(String),
        };
        const next = openingsOf(openers, before, now);
        const table = whoGetsIn(next, before, rules, listed(closes).map(String));
        const confined = table === undefined ? undefined : byAddressOnly(probed(declares), now);
        const notes = [table, confined, unguarded(declares, last)].filter((text) => text !== undefined);
        const note = notes.length === 0 ? undefined : notes.join("\n");
        return { inputs: { clientCertificates, ...next }, failures, declares, note };
    },

    diff: (state, inputs) => ({
        changed: changedProperties(state, inputs, ["rules", "protect", "clientCertificates"]),
        replaces: [],
    }),

    create: (inputs) => Promise.resolve({ id: "plan", state: inputs }),
    read: (id, state) => Promise.resolve({ id, state }),
    update: (_id, _state, inputs) => Promise.resolve(inputs),
    delete: () => Promise.resolve(),
};

/** Everybody protected has to get in, and so has the next deployment, with the first certificate that is presented. */
function judged(planned: Given, now: Date): readonly CheckFailure[] {
    const refused = asFailures(plannedRefusal(planned, {}, now, "Nothing was changed."));
    return refused.length > 0 ? refused : shutOut(probed(planned), now);
}

function probed({ rules, clientCertificates }: Given): Probed {
    const [probe] = listed(clientCertificates);
    return { rules, probe: typeof probe === "object" && probe !== null ? probe : undefined };
}

/** The retirement of a rule that admits everybody is refused while nobody is sure to get in without it. */
function unguarded({ protect, closes }: Given, last: unknown): string | undefined {
    const isNew = Object.keys(last ?? {}).length === 0;
    if (!isNew || !Array.isArray(protect) || protect.length > 0 || listed(closes).length === 0)
        return undefined;
    return "`protect` is empty: `pulumi up` will refuse to close an account that is open to everybody.";
}

function listed(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? (value as readonly unknown[]) : [];
}

type Rule = Partial<PlannedInputs<DeclaredRule>>;

/** Told by the component's own words: what it says is not known before it is deployed. */
function isKept(rule: unknown): boolean {
    return (rule as Rule).isKept === true;
}

function pemsOf(rule: unknown): readonly string[] {
    return listed((rule as Rule).authorityPems).filter((pem) => typeof pem === "string");
}

function authoritiesOf(rules: readonly unknown[]): Openings["authorities"] {
    const pems = new Set(rules.flatMap(pemsOf));
    return Object.fromEntries([...pems].map((pem) => [fingerprintSha1(pem), commonNameOf(pem) ?? ""]));
}

/** A rule as the table takes it: an authority that is not known yet is one all the same. */
function opening(rule: unknown): object {
    // Defaults are filled in only where all of the rules are known.
    const { authorityPems = [], ...rest } = rule as Rule;
    return {
        ...rest,
        asksForCertificate: authorityPems === UNKNOWN || authorityPems.length > 0,
        issuers: pemsOf(rule).map(fingerprintSha1),
    };
}
