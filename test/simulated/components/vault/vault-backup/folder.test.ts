/** Tests that a new backup's folder names its stack, and that a deployed one keeps its folder. */
import { afterEach, expect, test } from "@jest/globals";
import { VaultBackup } from "../../../../../components/vault/vault-backup/vault-backup";
import { validateLocation } from "../../../../../provider/vault/snapshot/names";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import { currentAuthority } from "../../../../support/pki/certificates";
import { simulate } from "../../../../support/shared/ordinary/simulate";
import { backup } from "../../../../support/vault/snapshot/backup-arguments";
import { EXISTING_BACKUP } from "../../../../support/vault/snapshot/backup-state";
import { useQuietConsole } from "../../../../unit/components/vault/scripted-providers";

useQuietConsole();
afterEach(() => {
    delete process.env.PORTCULLIS_WITHOUT_STATE;
});

const declare =
    (changes: object = {}, name = "backup") =>
    () => {
        const aliases = name === "backup" ? [] : [{ name: "backup" }];
        new VaultBackup(name, { ...EXISTING_BACKUP, ...changes }, { aliases });
    };

/** Returns the different values that the stack's jobs have for a setting. */
function readSetting({ resources }: TestStack, name: string): string[] {
    const pattern = new RegExp(`"PORTCULLIS_SNAPSHOT_${name}","value":"([^"]+)"`, "g");
    const found = JSON.stringify(resources.map(({ inputs }) => inputs.spec)).matchAll(pattern);
    return [...new Set([...found].map(([, value = ""]) => value))];
}

test("a new backup's folder names its project and its stack", async () => {
    const stack = await deploy(declare(), { project: "platform", stack: "prod" });
    expect(readSetting(stack, "CLUSTER")).toEqual(["backup-platform-prod"]);
});

test("stacks that are given one folder save under different names", async () => {
    for (const name of ["prod", "staging"]) {
        const stack = await deploy(declare({ clusterName: "main" }), { stack: name });
        expect(readSetting(stack, "CLUSTER")).toEqual(["main"]);
        expect(readSetting(stack, "SAVED_BY")).toEqual([`backup-project-${name}`]);
    }
});

test("names that are too long or invalid give valid folders, which still differ", async () => {
    const folders = new Set<string>();
    for (const stack of ["a", "b"]) {
        const program = declare({ objectName: "backup" }, "_my backup");
        const [cluster = ""] = readSetting(
            await deploy(program, { project: "p".repeat(100), stack }),
            "CLUSTER",
        );
        validateLocation({ prefix: "", cluster });
        folders.add(cluster);
    }
    expect(folders.size).toBe(2);
});

test("a deployed backup keeps its folder and its name, also when it is renamed, until it is given another", async () => {
    const stack = await deploy(declare({ clusterName: "backup" }));
    for (const program of [declare(), declare({ objectName: "backup" }, "renamed")]) {
        await stack.update(program);
        expect(readSetting(stack, "CLUSTER")).toEqual(["backup"]);
        expect(readSetting(stack, "SAVED_BY")).toEqual(["backup-project-stack"]);
    }
    await stack.update(declare({ objectName: "backup", clusterName: "other" }, "renamed"));
    expect(readSetting(stack, "CLUSTER")).toEqual(["other"]);
});

test.each([
    ["this release", "main", []],
    ["release 0.6.0", "backup", ["clusterName", "savedBy"]],
])(
    "a backup of %s keeps its folder after a refresh has found its objects gone",
    async (_release, folder, absent) => {
        const { state } = await simulate(new Map(), declare({ clusterName: folder }));
        const refreshed = [...state].flatMap(([key, resource]) => {
            const outputs = Object.fromEntries(
                Object.entries(resource.outputs).filter(([name]) => !absent.some((each) => each === name)),
            );
            return resource.type.startsWith("kubernetes:") ? [] : [[key, { ...resource, outputs }] as const];
        });
        const updated = await simulate(new Map(refreshed), declare());
        expect(JSON.stringify([...updated.state.values()])).toContain(`_CLUSTER","value":"${folder}"`);
    },
);

test("without the state, the folder must be given", async () => {
    process.env.PORTCULLIS_WITHOUT_STATE = "1";
    await expect(deploy(declare())).rejects.toThrow("clusterName: With PORTCULLIS_WITHOUT_STATE");
    await deploy(declare({ clusterName: "backup" }));
});

test("to adopt a bucket after a lost state, the folder must be given", async () => {
    const { certificatePem } = await currentAuthority();
    const adopt = () => {
        new VaultBackup("backup", backup(certificatePem, { adopt: true }));
    };
    await expect(deploy(adopt)).rejects.toThrow("clusterName: With adopt");
});
