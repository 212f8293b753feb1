/** Runs as a child process of the Pulumi plugin, and constructs components for programs in other languages. */
import "./language";
import * as pulumi from "@pulumi/pulumi";
import { main, type Provider } from "@pulumi/pulumi/provider";
import { markPluginProcess } from "../../provider/engine/classes/plugin";
import { invalidArgsError } from "../../provider/shared/invalid-args";
import { exitWithEngine } from "../serving";
import { isSigned, resolveArgs } from "./arguments";
import { constructComponent, type ComponentClass } from "./construct";
import { findEmptyEntries } from "./empty-entries";
import { hideStackTraces } from "./host-errors";
import { readProject } from "./project";
import { readGeneratedSchema, VERSION, WHEN_SIGNED } from "./schema";
import { COMPONENTS } from "../../provider/catalogue";

const schema = readGeneratedSchema();
const project = readProject(process.cwd());

const provider: Provider = {
    version: VERSION,
    async construct(name, type, inputs, options) {
        const [, , componentName = ""] = type.split(":");
        const entry = COMPONENTS.get(componentName);
        const componentSchema = schema.resources[type];
        if (entry === undefined || componentSchema === undefined)
            throw new Error(
                `This version of pulumi-portcullis has no component "${type}". Install the version that the program's SDK was generated from.`,
            );
        // Pulumi YAML silently drops a map entry with no value (a bare `key:`), so search the project file for those.
        const emptyEntries = findEmptyEntries(schema, project.resources, type, name);
        if (emptyEntries.length > 0) throw invalidArgsError(componentName, name, emptyEntries);
        // `whenSigned` makes a component wait for a CA. Until the CA's stage is "signed", declare no children.
        const { [WHEN_SIGNED]: authorityStage, ...args } = inputs;
        if (authorityStage !== undefined && !(await isSigned(authorityStage))) {
            const placeholder = new pulumi.ComponentResource(type, name, {}, options);
            return { urn: placeholder.urn, state: {} };
        }
        // Modules load on demand, because each needs other Pulumi packages. The cast is safe: the name is a component's.
        const path = `../${entry.module}.js`;
        const moduleExports = (await import(path)) as Readonly<Record<string, ComponentClass | undefined>>;
        const componentClass = moduleExports[componentName];
        if (componentClass === undefined)
            throw new Error(`No module of pulumi-portcullis exports ${componentName}.`);
        const resolved = await resolveArgs(schema, type, name, args);
        const { component, getOutputs } = constructComponent(componentClass, name, resolved, options);
        return { urn: component.urn, state: getOutputs(Object.keys(componentSchema.properties)) };
    },
};

markPluginProcess();
hideStackTraces();
const [engineAddress] = process.argv.slice(2);
if (engineAddress !== undefined) exitWithEngine(Number(engineAddress.split(":")[1]));
void main(provider, process.argv.slice(2));
