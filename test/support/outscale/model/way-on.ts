/** Holds that some program still deploys: tries the candidates from a checkpoint, and goes back to it. */
import { findRuleIds } from "../../../oracles/outscale/access-tables";
import type { Certificate } from "../../../oracles/outscale/callers";
import { readToken } from "../account-program";
import { OFFICE } from "./addresses";
import { addAliases, describeChange } from "./edits";
import { isMovedWithoutAliases } from "./expectations";
import type { History } from "./history";
import { FIRST_PROGRAM, type Program } from "./program";
import type { World } from "./world";

/** A program, and how it is deployed. */
interface Candidate {
    readonly words: string;
    readonly program: Program;
    readonly refresh?: boolean;
    readonly unprotect?: boolean;
    readonly certificate?: Certificate;
    /** Ids of rules to delete by hand first. */
    readonly deleteRules?: readonly string[];
}

export interface Trial {
    readonly history: History;
    /** Whether the current program has just been refused, so that it is tried last. */
    readonly isRefused: boolean;
    /** What the last step printed: it may name a remedy. */
    readonly output: string;
    /** The certificates that people hold, which get in from where Pulumi runs. */
    readonly certificates: readonly Certificate[];
}

/** How many remedies may follow one another. */
const MOST_REMEDIES = 2;

/** Nothing where a candidate deploys; otherwise what each of them failed with. */
export async function checkSomeProgramDeploys(world: World, trial: Trial): Promise<readonly string[]> {
    const { program, deployed = FIRST_PROGRAM } = trial.history;
    const current = { words: "the current program", program };
    const last = { words: "the last program that deployed", program: deployed };
    let candidates: readonly Candidate[] = trial.isRefused ? [last, current] : [current, last];
    const failures = new Map<string, string>();
    for (let round = 0; round <= MOST_REMEDIES; round++) {
        const next = round === 0 ? [...listRemedies(current, trial.output, trial)] : [];
        for (const candidate of candidates) {
            const key = JSON.stringify({ ...candidate, words: "" });
            if (failures.has(key)) continue;
            const output = await findFailure(world, candidate);
            if (output === undefined) return [];
            failures.set(key, `--- ${candidate.words}:\n${output}`);
            next.push(...listRemedies(candidate, output, trial));
        }
        candidates = next;
    }
    return [`no program deploys\n${[...failures.values()].join("\n")}`];
}

/** After a move without aliases was refused, and nothing else was changed, `aliases` have to work as well. */
export async function checkAliasesDeploy(world: World, history: History): Promise<readonly string[]> {
    const { program, deployed } = history;
    if (deployed === undefined || !isMovedWithoutAliases(history)) return [];
    const unmoved = (each: Program): Program => ({ ...each, place: deployed.place, aliases: [] });
    const isOnlyMoved = [program, ...history.attempted].every(
        (each) => describeChange(unmoved(deployed), unmoved(each)) === "",
    );
    if (!isOnlyMoved || history.hasLostResources || history.isChangedByHand) return [];
    const aliased = { ...program, ...addAliases(program.place, [deployed]) };
    const output = await findFailure(world, { words: "aliases", program: aliased });
    return output === undefined ? [] : [`with aliases, the moved component does not deploy\n${output}`];
}

/** What `up` fails with; nothing where it succeeds. Stack and account are as before afterwards. */
async function findFailure(world: World, candidate: Candidate): Promise<string | undefined> {
    const { program, refresh = false, certificate, deleteRules = [] } = candidate;
    const checkpoint = await world.deployment.checkpoint();
    world.deployment.account.changeRules((rules) =>
        rules.filter((rule) => !deleteRules.includes(rule.ApiAccessRuleId)),
    );
    if (candidate.unprotect === true)
        await world.deployment.stack.command(["state", "unprotect", "--all", "--yes"]);
    const { isSuccess, output } = await world.run({ verb: "up", refresh }, { program, certificate });
    await world.deployment.restore(checkpoint);
    return isSuccess ? undefined : output;
}

/** What a user does who follows the error's words. */
function listRemedies(
    failed: Candidate,
    output: string,
    { history, certificates }: Trial,
): readonly Candidate[] {
    const { program } = failed;
    const follow = (words: string, change: Partial<Candidate>): Candidate => ({
        ...failed,
        ...change,
        words: `${failed.words}, ${words}`,
    });
    const edit = (words: string, change: Partial<Program>) =>
        follow(words, { program: { ...program, ...change } });
    const earlier = [history.deployed, ...history.attempted];
    const inTheWay = findRuleIds(/the access rules (.*) still name it/.exec(output)?.[1] ?? "");
    const alike = findRuleIds(/The criteria match several access rules: (.*)/.exec(output)?.[1] ?? "");
    const remedies: readonly (readonly [RegExp, readonly Candidate[]])[] = [
        [
            /generation/,
            [edit("with the next generation", { generation: program.generation + 1, keepPrevious: true })],
        ],
        [/`inUse`[^]*allowLockout/, [edit("with allowLockout", { allowLockout: readToken(output) })]],
        [/aliases/, [edit("with aliases", addAliases(program.place, earlier))]],
        [/`operator`/, program.clients.map((operator) => edit(`with operator ${operator}`, { operator }))],
        [
            /Add at least one identity to `protect`/,
            [
                edit("protecting its clients", {
                    protect: program.clients.map((client) => ({ client, address: OFFICE })),
                }),
            ],
        ],
        [
            /defaultRule: \{ ruleId \}/,
            alike.map((id) => edit(`with defaultRule ${id}`, { defaultRuleId: id })),
        ],
        [/pulumi state unprotect/, [follow("after `pulumi state unprotect`", { unprotect: true })]],
        [/delete those rules first/, [follow("without those rules", { deleteRules: inTheWay })]],
        [/[Rr]un `pulumi refresh`|--refresh/, [follow("after a refresh", { refresh: true })]],
        [
            /x509CertPath|OSC_X509_CLIENT_CERT/,
            certificates
                .slice(-1)
                .map((certificate) => follow("with a configured certificate", { certificate })),
        ],
    ];
    return remedies.flatMap(([words, candidates]) => (words.test(output) ? candidates : []));
}
