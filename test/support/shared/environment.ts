/** Changes this process's environment for a while. */

/** Returns a function that undoes the change. */
export function setEnvironment(variables: Readonly<Record<string, string>>): () => void {
    const before = Object.keys(variables).map((name) => [name, process.env[name]] as const);
    Object.assign(process.env, variables);
    return () => {
        for (const [name, value] of before) {
            if (value === undefined) Reflect.deleteProperty(process.env, name);
            else process.env[name] = value;
        }
    };
}

export async function withEnvironment<T>(
    variables: Readonly<Record<string, string>>,
    action: () => Promise<T>,
): Promise<T> {
    const restore = setEnvironment(variables);
    try {
        return await action();
    } finally {
        restore();
    }
}
