/** Defines the limits of VaultCluster's `image`, and how it must fit the server program and the instance types. */
import type * as pulumi from "@pulumi/pulumi";
import { findIncompatibleTypes, getArchitecture } from "../../../../provider/vault/nodes/instance-types";
import { textField } from "../../../shared/arguments/fields";
import { refuseAll, rule } from "../../../shared/arguments/rules";
import { schemaFor } from "../../../shared/arguments/schema";
import type { VaultClusterArgs } from "../args";
import { validateDownloadArchitecture } from "../node/download-names";
import { isStockImage, LTS_RELEASES } from "./ubuntu";
import { nameArgument, spellArgument } from "../../../../provider/shared/text/naming";

type Values = pulumi.Unwrap<Pick<VaultClusterArgs, "image" | "binary" | "instanceTypes">>;

/** Not a default of the schema, because only a search may have `architecture`. */
export const DEFAULT_ARCHITECTURE = "x86_64";

export const imageSchema = schemaFor<NonNullable<VaultClusterArgs["image"]>>().fields({
    ubuntu: textField(
        /^(?:2[468]|[3-9][02468])\.04$/,
        `Give an LTS release from 24.04 on, as a string, for example "${LTS_RELEASES[0]}".`,
    ),
    serial: textField(
        /^\d{8}(?:\.\d+)?$/,
        'Give the date at the end of the image\'s name, for example "20250804".',
    ),
    owner: textField(
        /^(?:[0-9]{12}|self|amazon)$/,
        'Anyone can publish an image under any name, so the owner is required. Give the account id of 12 digits, "self" or "amazon".',
    ),
    name: textField(
        /[^*?]/,
        "This pattern matches every image of the owner. Give the image's name, or the part of the name that stays the same.",
    ),
});

export const imageRules = [
    rule<Values>(({ image, binary }, refuse) => {
        if (!isStockImage(image)) return;
        const reason = `Canonical's Ubuntu image does not have this file. Give { ${spellArgument("url")}, ${spellArgument("sha256")} } for a download at boot, or set ${nameArgument("image")} to an image of your own that has it.`;
        if ("path" in binary) refuse("binary.path", reason);
        if (binary.sealPlugin && "path" in binary.sealPlugin) refuse("binary.sealPlugin.path", reason);
    }),
    rule<Values>(({ image, instanceTypes = [] }, refuse) => {
        const armTypes = findIncompatibleTypes("x86_64", instanceTypes);
        if (isStockImage(image) && armTypes.length > 0 && armTypes.length < instanceTypes.length)
            refuse(
                "instanceTypes",
                `Some types are for arm64 (${armTypes.join(", ")}) and the others for x86_64, but all nodes start from one image. Give types of one architecture.`,
            );
    }),
    rule<Values>((args, refuse) => {
        const { image, binary } = args;
        if (isStockImage(image)) return;
        const architecture =
            "id" in image
                ? args.instanceTypes?.map(getArchitecture)[0]
                : (image.architecture ?? DEFAULT_ARCHITECTURE);
        if (architecture) refuseAll(refuse, validateDownloadArchitecture(binary, architecture));
    }),
];
