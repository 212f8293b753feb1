/** Serves a simplified `kubernetes` plugin, for runs in which the real provider cannot be installed. */
import { version } from "@pulumi/kubernetes/package.json";
import { servePlugin, warn } from "../server";
import { KubernetesClient } from "./client";
import { parseKubeconfig } from "./kubeconfig";
import { check, create, diff, previewOutputs, read, remove, update } from "./provider";

servePlugin(() => {
    let configuredClient: KubernetesClient | undefined;

    /** Returns the client, or throws. There may be no client, because a preview can run before the cluster exists. */
    function requireClient(): KubernetesClient {
        if (configuredClient === undefined) {
            throw new Error("The kubernetes provider has no kubeconfig. Set its `kubeconfig` argument.");
        }
        return configuredClient;
    }

    return {
        version,
        configure: ({ kubeconfig }) => {
            configuredClient =
                typeof kubeconfig === "string"
                    ? new KubernetesClient(parseKubeconfig(kubeconfig), (text) => {
                          void warn(`The API server warns: ${text}`);
                      })
                    : undefined;
        },
        check,
        diff,
        preview: previewOutputs,
        create: async (urn, inputs, timeoutSeconds) => create(requireClient(), urn, inputs, timeoutSeconds),
        read: async (urn, id, state, inputs) => read(requireClient(), urn, id, state, inputs),
        update: async (urn, id, olds, news, _context, timeoutSeconds) =>
            update(requireClient(), urn, id, olds, news, timeoutSeconds),
        remove: async (urn, _id, state) => remove(requireClient(), urn, state),
    };
});
