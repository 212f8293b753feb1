/** AWS as the rehearsal has it: a mocked account that enforces its policies, and the regions that are in use. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { startAwsMock, type AwsMock } from "../../../../../tools/services/aws/mock";
import type { Handler, Handlers } from "../../../../../tools/services/aws/mock/calls";
import { LogService } from "../../../../../tools/services/aws/mock/logs";
import {
    createOpensslAuthority,
    type OpensslAuthority,
} from "../../../../../tools/services/pki/openssl-authority";
import type { Programs } from "../programs";
import { Account } from "./account";
import { bucketPolicyHandlers } from "./bucket-policies";
import { instanceHandlers } from "./instance-calls";
import { Region } from "./region";
import { Rights, type Scope } from "./rights";

export class Cloud {
    readonly logs = new LogService();
    /** Stands in for Amazon's authority, which images trust. */
    readonly authority: OpensslAuthority;
    /** Failures of the rehearsal itself, which happen outside any step. */
    readonly #errors: unknown[] = [];
    readonly #rights: Rights;
    readonly #regions = new Map<string, Region>();
    /** Ends the outage of each region that is switched off. */
    readonly #outages = new Map<string, () => void>();
    #stopGuarding: () => void;

    private constructor(
        private readonly directory: string,
        private readonly programs: Programs,
        readonly mock: AwsMock,
    ) {
        this.authority = createOpensslAuthority(join(directory, "authority"));
        this.#rights = new Rights(programs.simulator, (name) => this.#findScope(name));
        mock.use(this.logs.handlers());
        mock.use(bucketPolicyHandlers());
        this.#stopGuarding = mock.use(this.#rights.handlers());
    }

    static async start(directory: string, programs: Programs): Promise<Cloud> {
        return new Cloud(directory, programs, await startAwsMock(programs.moto));
    }

    getAccount(region: string): Account {
        return new Account(this.programs.moto.python, this.mock.url, region);
    }

    /** From now on, runs what is declared in this VPC of the region. */
    async openRegion(name: string, vpcId: string): Promise<Region> {
        const region = await Region.start({
            directory: join(this.directory, name),
            programs: this.programs,
            mock: this.mock,
            account: this.getAccount(name),
            vpcId,
            rights: this.#rights,
            authority: this.authority,
            onError: (error) => {
                // The step may go on waiting for minutes.
                console.error(error);
                this.#errors.push(error);
            },
        });
        this.#regions.set(name, region);
        this.mock.use(limitToRegion(name, instanceHandlers(region.group)));
        // The newest handlers run first, and a call must pass the rights before it is answered.
        this.#stopGuarding();
        this.#stopGuarding = this.mock.use(this.#rights.handlers());
        return region;
    }

    /** Ends the region's machines and network, and fails every call to its APIs. */
    async switchOff(region: Region): Promise<void> {
        const name = region.account.region;
        this.#regions.delete(name);
        await region.close();
        this.#outages.set(name, this.mock.switchOffRegion(name));
    }

    /** Lets the region's APIs answer again. Its machines stay off. */
    switchOn(name: string): void {
        this.#outages.get(name)?.();
    }

    /** Fails if a node or job was denied a call or sent an invalid log, or if the rehearsal itself has failed. */
    assertNoFaults(): void {
        assert.deepEqual([...this.#errors, ...this.#rights.denied, ...this.logs.violations], []);
    }

    async close(): Promise<void> {
        for (const region of this.#regions.values()) await region.close();
        await this.mock.end();
    }

    #findScope(name: string): Scope {
        return {
            account: this.getAccount(name),
            groupArn: this.#regions.get(name)?.group.declared?.AutoScalingGroupARN ?? "",
        };
    }
}

function limitToRegion(region: string, handlers: Handlers): Handlers {
    const limit =
        (handler: Handler): Handler =>
        (call, next) =>
            call.region === region ? handler(call, next) : next();
    return Object.fromEntries(Object.entries(handlers).map(([action, handler]) => [action, limit(handler)]));
}
