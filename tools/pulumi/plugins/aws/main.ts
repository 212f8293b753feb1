/**
 * Serves a fake `aws` plugin for tests. It creates nothing, but posts each operation to the URL in PORTCULLIS_AWS_HOOK.
 * The response from that URL may override the resource's id and outputs.
 */
import { join } from "node:path";
import { version } from "@pulumi/aws/package.json";
import { callHook } from "./hook";
import { PartialFailure, servePlugin, parseUrnType } from "../server";
import * as provider from "./provider";
import { TakenNames } from "./taken-names";

const { AWS_REGION: region = "eu-west-3", PORTCULLIS_AWS_RECORD: logFile } = process.env;
const { PORTCULLIS_AWS_EXISTING: existingFile } = process.env;
const log = logFile === undefined ? () => undefined : provider.createFileLog(logFile);
const takenNames = new TakenNames(join(process.env.PULUMI_HOME ?? ".", "aws-names"), region);

servePlugin(() => ({
    version,
    configure: () => undefined,
    check: (urn, news) => provider.check(urn, news, region),
    diff: (urn, olds, _oldInputs, news) => ({
        ...provider.diff(urn, olds, news),
        changedProperties: [],
        deleteBeforeReplace: provider.hasExplicitName(news),
    }),
    preview: (urn, news, olds) => provider.previewOutputs(urn, news, region, olds),
    async create(urn, inputs) {
        // Like AWS, reject a name that is already in use. The name is released again if the creation fails.
        const releaseName = takenNames.take(parseUrnType(urn), inputs);
        const { id, outs } = provider.create(urn, inputs, region, log);
        const { id: finalId = id, ...overrides } = await callHook("create", urn, id, outs).catch(
            (error: unknown) => {
                releaseName();
                throw error;
            },
        );
        return { id: String(finalId), outs: { ...outs, ...overrides } };
    },
    read: (urn, id, outs, inputs) =>
        Promise.resolve(
            (outs.arn === undefined && provider.findExisting(urn, id, existingFile)) || { outs, inputs },
        ),
    async update(urn, id, olds, news) {
        const { outs } = provider.update(id, urn, olds, news, log);
        // After a failed update, the real provider still returns the new values, and the engine saves them.
        // `PartialFailure` imitates that.
        const overrides = await callHook("update", urn, id, outs).catch((error: unknown) => {
            const message = error instanceof Error ? error.message : String(error);
            throw new PartialFailure(message, { id, outs, inputs: news });
        });
        return { ...outs, ...overrides };
    },
    async remove(urn, id, state) {
        provider.remove(id, urn, log);
        await callHook("delete", urn, id, state);
        takenNames.release(parseUrnType(urn), state);
    },
    async invoke(token, inputs) {
        return {
            ...provider.invoke(token, inputs, region),
            ...provider.lookUpExisting(token, inputs, existingFile),
            ...(await callHook("call", token, "", inputs)),
        };
    },
}));
