/**
 * Declares the format of a fleet file, which lists accounts that each get a stack of one Pulumi program. These types
 * repeat the zod schema, so that users do not need zod's types.
 */

/** A literal, or where to read a secret from. Under a secret-looking key such as `token`, a literal needs `plain`. */
export type FleetValueInput =
    | string
    | number
    | boolean
    | {
          plain?: string | number | boolean | undefined;
          environment?: string | undefined;
          file?: string | undefined;
          secretRef?: SecretKeyInput | undefined;
      };

/** Also a list or a map. A map with the key `environment`, `file`, `secretRef` or `plain` goes inside `{ plain }`. */
export type FleetConfigInput = FleetValueInput | FleetConfigInput[] | { [key: string]: FleetConfigInput };

/** One key of a Kubernetes Secret. */
export interface SecretKeyInput {
    name: string;
    key: string;
}

export interface FleetSettingsInput {
    config?: Record<string, FleetConfigInput> | undefined;
    environment?: Record<string, FleetValueInput> | undefined;
}

export interface FleetAccountInput extends FleetSettingsInput {
    name: string;
    stack?: string | undefined;
}

/** A fleet before validation. `operator` configures the Pulumi Kubernetes Operator, which can run the stacks. */
export interface FleetDescription {
    source: {
        workDir?: string | undefined;
        program?: string | undefined;
        git?:
            | {
                  repo: string;
                  directory?: string | undefined;
                  commit?: string | undefined;
                  branch?: string | undefined;
                  token?: SecretKeyInput | undefined;
              }
            | undefined;
    };
    backend?: string | undefined;
    secretsProvider?: string | undefined;
    /** `canary` accounts run first, and `stopAfter` failed accounts stop the rollout. Strings must be digits. */
    rollout?:
        | {
              canary?: number | string | undefined;
              stopAfter?: number | string | undefined;
              retries?: number | string | undefined;
              parallel?: number | string | undefined;
          }
        | undefined;
    operator?:
        | { namespace?: string | undefined; serviceAccount?: string | undefined; image?: string | undefined }
        | undefined;
    defaults?: FleetSettingsInput | undefined;
    accounts: FleetAccountInput[];
}
