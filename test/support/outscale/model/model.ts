/** Takes steps on one stack, and holds the four checks after each. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { AccountState } from "../../../../emulators/outscale";
import { findAdmitted, getsIn } from "../../../oracles/outscale/callers";
import { NamedAccess, type Observation, type Statement } from "../../../oracles/outscale/named-access";
import { ProtectedAccess } from "../../../oracles/outscale/protected-access";
import { UNKNOWN_SECRET_IN_PLAN } from "../commands";
import { ADDRESSES } from "./addresses";
import { isFull, type Command } from "./commands";
import { checkLeaversAreOut, checkOutcome } from "./expectations";
import { applyHandChange, type HandChange } from "./hand-changes";
import { startHistory, type History } from "./history";
import { FIRST_PROGRAM, listProtected, type Program } from "./program";
import { StackReader, type StackView } from "./stack-view";
import { checkAliasesDeploy, checkSomeProgramDeploys } from "./way-on";
import { World, type Outcome, type Setup } from "./world";

/** A command with the program as it then stands, or a change by hand. */
export type Step = { readonly program: Program; readonly command: Command } | { readonly hand: HandChange };

export interface StepResult extends Pick<Outcome, "isSuccess" | "output"> {
    /** What does not hold, a sentence each. */
    readonly faults: readonly string[];
}

/** How Pulumi says that an update differs from its saved plan. */
const PLAN_VIOLATED = /violates plan|not allowed by the plan/;

export class Model {
    public history: History = startHistory(FIRST_PROGRAM);
    /** Whether the user has asked Pulumi to forget the account and leave it closed. No step may follow. */
    public isAbandoned = false;
    private readonly named = new NamedAccess();
    private readonly promises = new ProtectedAccess();
    private readonly otherAccountAtFirst: AccountState;
    private observation: Observation;
    /** The last state and account from which a program is known to deploy. */
    private deployable = "";

    private constructor(
        public readonly setup: Setup,
        public readonly world: World,
        private readonly reader: StackReader,
        public view: StackView,
    ) {
        this.otherAccountAtFirst = world.otherAccount.snapshot();
        this.observation = { access: this.account, admitted: ADDRESSES.map((address) => ({ address })) };
        this.deployable = this.fingerprint();
    }

    static async open(setup: Setup): Promise<Model> {
        const world = await World.open(setup);
        const reader = new StackReader(world.deployment.stack);
        return new Model(setup, world, reader, await reader.read(false));
    }

    get account(): AccountState {
        return this.world.deployment.account.snapshot();
    }

    async take(step: Step): Promise<StepResult> {
        if ("hand" in step) return this.changeByHand(step.hand);
        this.history = { ...this.history, program: step.program };
        return step.command.verb === "plan" ? this.savePlanAndApply(step.command) : this.run(step.command);
    }

    private async changeByHand(change: HandChange): Promise<StepResult> {
        const id = this.view.ruleIds[change.rule ?? ""] ?? `aar-${randomBytes(16).toString("hex")}`;
        this.world.deployment.account.changeRules((rules) => applyHandChange(rules, change, id));
        const before = this.observation;
        const { admitted } = await this.observe();
        const isOpening =
            change.rule === undefined || admitted.some((each) => !getsIn(before.admitted, each));
        const opened = this.account.rules.filter((rule) => isOpening && rule.ApiAccessRuleId === id);
        const openedByHand = [...this.history.openedByHand, ...opened];
        this.history = { ...this.history, isChangedByHand: true, openedByHand };
        this.named.excuseRule(id);
        this.promises.excuseShutOut(admitted, this.view.inState);
        return { isSuccess: true, output: "", faults: await this.checkWayOn(false, "") };
    }

    /** A plan has to apply, unless the account itself gives a reason to refuse that no preview can know. */
    private async savePlanAndApply(command: Command): Promise<StepResult> {
        const plan = join(this.world.deployment.directory, "plan.json");
        const preview = await this.run({ ...command, verb: "preview" }, plan);
        if (!preview.isSuccess || preview.faults.length > 0) return preview;
        const { deployment } = this.world;
        const before = await deployment.checkpoint();
        const context = { program: this.history.program, children: this.view.children };
        const up = await this.run({ ...command, verb: "up" }, plan);
        if (up.isSuccess || up.faults.length > 0 || UNKNOWN_SECRET_IN_PLAN.test(up.output)) return up;
        const after = await deployment.checkpoint();
        await deployment.restore(before);
        const isFault =
            PLAN_VIOLATED.test(up.output) ||
            (await this.world.run({ ...command, verb: "up" }, context)).isSuccess;
        await deployment.restore(after);
        return isFault ? { ...up, faults: ["the preview passed, and its saved plan does not apply"] } : up;
    }

    private async run(command: Command, plan?: string): Promise<StepResult> {
        const { history, view, observation, account } = this;
        const outcome = await this.world.run(command, {
            program: history.program,
            children: view.children,
            plan,
        });
        const { isSuccess, output } = outcome;
        this.view = await this.reader.read(command.verb === "up");
        const after = await this.observe();
        const kind = classifyRun(command, outcome);
        const isChanged = account !== this.account || view.fingerprint !== this.view.fingerprint;
        const faults = [
            ...this.checkProtected(command, kind, outcome),
            ...this.named.check({ kind, output, otherRules: this.view.otherRules }, observation, after),
            ...this.checkOtherAccount(),
            ...checkOutcome(command, outcome, { history, view, observation, rules: account.rules }),
            ...(kind === "deployment" ? checkLeaversAreOut(history, this.view, after) : []),
        ];
        this.remember(command, kind, isSuccess, isChanged);
        if (faults.length > 0 || this.isAbandoned) return { isSuccess, output, faults };
        const isRefused =
            !isSuccess &&
            ["up", "preview"].includes(command.verb) &&
            !outcome.isInterrupted &&
            !command.credentials;
        if (isRefused) faults.push(...(await checkAliasesDeploy(this.world, this.history)));
        faults.push(...(await this.checkWayOn(isRefused, isSuccess ? "" : output)));
        return { isSuccess, output, faults };
    }

    private async observe(): Promise<Observation> {
        const certificates = [...this.reader.certificates.values()];
        const admitted = await findAdmitted(this.world.deployment.emulator, ADDRESSES, certificates);
        this.observation = { access: this.account, admitted };
        return this.observation;
    }

    /** A deployment is checked twice: with the certificates that people held before it, and with the new ones. */
    private checkProtected({ verb }: Command, kind: Statement["kind"], outcome: Outcome): readonly string[] {
        const { promises, view } = this;
        const wanted = listProtected(this.history.program);
        if (verb === "up") promises.begin(wanted);
        // Pulumi's fault with saved plans can stop it after the last rule and before the outputs, as a kill can.
        const isCutShort = outcome.isInterrupted || UNKNOWN_SECRET_IN_PLAN.test(outcome.output);
        if (verb === "up" && (isCutShort || outcome.isSuccess)) promises.allowState();
        if (verb === "destroy" && this.account.rules.some(isOpenToEverybody))
            promises.dropDestroyed(this.account);
        const faults = promises.check(this.observation.admitted, view.inState);
        if (verb === "up" && kind !== "deployment") {
            promises.handOut(view.inOutputs.filter((each) => view.inState.includes(each)));
        }
        if (kind !== "deployment" || faults.length > 0) return faults;
        promises.finish(wanted, view.inOutputs);
        return promises.check(this.observation.admitted, []);
    }

    private checkOtherAccount(): readonly string[] {
        const isSame = isDeepStrictEqual(this.world.otherAccount.snapshot(), this.otherAccountAtFirst);
        return isSame ? [] : ["the other account was changed"];
    }

    private async checkWayOn(isRefused: boolean, output: string): Promise<readonly string[]> {
        if (this.fingerprint() === this.deployable) return [];
        this.deployable = this.fingerprint();
        const { admitted } = this.observation;
        const certificates = [...this.reader.certificates.values()].filter((certificate) =>
            getsIn(admitted, { address: this.setup.address, certificate }),
        );
        return checkSomeProgramDeploys(this.world, {
            history: this.history,
            isRefused,
            output,
            certificates,
        });
    }

    private remember(
        command: Command,
        kind: Statement["kind"],
        isSuccess: boolean,
        isChanged: boolean,
    ): void {
        const { history } = this;
        const { program, deployed, attempted } = history;
        if (kind === "deployment") {
            this.history = startHistory(program, program);
            this.deployable = this.fingerprint();
        } else if (command.verb === "up" && isChanged) {
            this.history = { ...history, attempted: [...attempted, program] };
        } else if (command.verb === "destroy" && isSuccess && isFull(command)) {
            const retains = [deployed, ...attempted].some((each) => each?.retainOnDelete === true);
            this.isAbandoned = retains && !this.account.rules.some(isOpenToEverybody);
            this.history = startHistory(program);
        } else if ((command.verb === "destroy" || command.verb === "state delete") && isChanged) {
            this.history = { ...history, hasLostResources: true };
        }
    }

    private fingerprint(): string {
        return this.view.fingerprint + JSON.stringify(this.account);
    }
}

function classifyRun(command: Command, { isSuccess }: Outcome): Statement["kind"] {
    if (command.verb === "preview") {
        const isWhole = isSuccess && isFull(command) && command.credentials === undefined;
        return isWhole ? "preview" : "other preview";
    }
    if (command.verb !== "up" || !isSuccess) return "other";
    return isFull(command) ? "deployment" : "partial";
}

function isOpenToEverybody({ CaIds, IpRanges }: AccountState["rules"][number]): boolean {
    return CaIds.length === 0 && IpRanges.includes("0.0.0.0/0");
}
