/** Wraps an inline Pulumi program so that its leaked gRPC connections to the engine can be closed after the run. */
import type { PulumiFn } from "@pulumi/pulumi/automation";

export interface InlineProgram {
    readonly program: PulumiFn;
    /** Closes the connections. Call it after the run: later log messages are dropped, and other calls fail. */
    readonly close: () => void;
}

/**
 * Tracks the two gRPC channels that Pulumi's runtime opens for each run and never closes. A leaked channel keeps trying
 * to reconnect, and gRPC shares connection state by address. A later engine that gets the same port would therefore
 * appear to be down ("No connection established").
 */
export async function wrapInlineProgram(program: PulumiFn): Promise<InlineProgram> {
    const { runtime } = await import("@pulumi/pulumi");
    const openClients = new Set<{ close?(): void }>();
    return {
        program: () => {
            // The monitor and the engine are gRPC clients. Their types omit the `close` method.
            const clients = [runtime.getMonitor(), runtime.getEngine()] as ({ close?(): void } | undefined)[];
            for (const client of clients) if (client !== undefined) openClients.add(client);
            return program();
        },
        close: () => {
            for (const client of openClients) {
                if ("log" in client) client.log = dropMessage;
                client.close?.();
            }
            openClients.clear();
        },
    };
}

/**
 * A closed channel throws. Pulumi's SDK has one queue of log messages for the whole process, which never recovers from
 * that, so one late message would keep the warnings of all later runs from their engines.
 */
function dropMessage(_request: unknown, done: () => void): void {
    done();
}
