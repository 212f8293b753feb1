/** The programs that the rehearsal runs. */
import { findPulumi } from "../../../../tools/pulumi/cli";
import { findMoto } from "../../../../tools/services/aws/moto";
import { findCloudInit } from "../../../../tools/services/vault/cloud-init";
import { findHaproxy } from "../../../../tools/services/vault/haproxy";
import { findSimulator } from "../../../oracles/aws/iam-simulate";
import { foundOrSkip, type Skippable } from "../../shared/skip";
import { findNftables } from "./cloud/vpc";

export type Programs = Awaited<ReturnType<typeof findPrograms>>;

/** Skips the rehearsal, with the reason, if one of them cannot be had. */
export async function findPrograms(hook: Skippable) {
    const { nft } = foundOrSkip(hook, await findNftables());
    return {
        nft,
        haproxy: foundOrSkip(hook, await findHaproxy()),
        cloudInit: foundOrSkip(hook, await findCloudInit()),
        moto: foundOrSkip(hook, await findMoto()),
        simulator: foundOrSkip(hook, await findSimulator()),
        cli: await findPulumi(),
    };
}
