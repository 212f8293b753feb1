/** Builds a Grafana dashboard from the Prometheus metrics of a Vault cluster's nodes. */
import { selectActiveSeries, selectNodeSeries, type MonitoredCluster } from "./alerts";

type ShownCluster = Omit<MonitoredCluster, "nodes"> & { readonly nodes?: number };

interface Panel {
    readonly title: string;
    readonly kind: "stat" | "timeseries";
    readonly unit: string;
    /** PromQL queries by legend text. */
    readonly queries: Readonly<Record<string, string>>;
}

const DATASOURCE = { type: "prometheus", uid: "${datasource}" };
const [GRID_COLUMNS, STAT_HEIGHT, GRAPH_HEIGHT] = [24, 4, 8];

function listPanels({ selector, nodes }: ShownCluster): readonly Panel[] {
    const series = (metric: string): string => selectNodeSeries(metric, selector);
    const activeNodeSeries = (metric: string): string => selectActiveSeries(metric, selector);
    const rate = (metric: string): string => `sum(rate(${series(metric)}[5m]))`;
    const mean = (metric: string): string => `${rate(`${metric}_sum`)} / ${rate(`${metric}_count`)}`;
    const stat = (title: string, query: string): Panel => ({
        title,
        kind: "stat",
        unit: "short",
        queries: { [title]: query },
    });
    const graph = (title: string, unit: string, queries: Panel["queries"]): Panel => ({
        title,
        kind: "timeseries",
        unit,
        queries,
    });
    return [
        stat("Active nodes", `sum(${series("vault_core_active")})`),
        stat(
            nodes === undefined ? "Unsealed nodes" : `Unsealed nodes of ${nodes}`,
            `sum(${series("vault_core_unsealed")})`,
        ),
        stat("Nodes that may be lost", activeNodeSeries("vault_autopilot_failure_tolerance")),
        stat("Leases", activeNodeSeries("vault_expire_num_leases")),
        graph("Requests", "reqps", {
            requests: rate("vault_core_handle_request_count"),
            logins: rate("vault_core_handle_login_request_count"),
        }),
        graph("Mean time of a request", "ms", {
            requests: mean("vault_core_handle_request"),
            logins: mean("vault_core_handle_login_request"),
        }),
        graph("Raft: mean time of a commit", "ms", { commit: mean("vault_raft_commitTime") }),
        graph("Raft: applied entries", "short", {
            "{{instance}}": series("vault_raft_storage_stats_applied_index"),
        }),
        graph("Calls of the KMS key", "short", {
            encrypt: rate("vault_seal_encrypt"),
            decrypt: rate("vault_seal_decrypt"),
        }),
        graph("Memory in use", "bytes", { "{{instance}}": series("vault_runtime_alloc_bytes") }),
    ];
}

/** Returns the dashboard in Grafana's import format. The viewer selects the data source at the top of the page. */
export function buildDashboard(cluster: ShownCluster): object {
    const panels = listPanels(cluster);
    const stats = panels.filter(({ kind }) => kind === "stat");
    const graphs = panels.filter(({ kind }) => kind === "timeseries");
    const graphWidth = GRID_COLUMNS / 2;
    // One row of single-value panels at the top, then the graphs in two columns.
    const layout = [
        ...stats.map((panel, index) => {
            const w = GRID_COLUMNS / stats.length;
            return { panel, gridPos: { x: index * w, y: 0, w, h: STAT_HEIGHT } };
        }),
        ...graphs.map((panel, index) => ({
            panel,
            gridPos: {
                x: (index % 2) * graphWidth,
                y: STAT_HEIGHT + Math.floor(index / 2) * GRAPH_HEIGHT,
                w: graphWidth,
                h: GRAPH_HEIGHT,
            },
        })),
    ];
    return {
        title: `Vault: ${cluster.name}`,
        // Grafana's uids allow no dots, and at most 40 characters.
        uid: `vault-${cluster.name.replaceAll(".", "-")}`.slice(0, 40),
        schemaVersion: 39,
        tags: ["vault"],
        refresh: "1m",
        time: { from: "now-6h", to: "now" },
        templating: {
            list: [{ name: "datasource", label: "Data source", type: "datasource", query: "prometheus" }],
        },
        panels: layout.map(({ panel: { title, kind, unit, queries }, gridPos }, index) => ({
            id: index + 1,
            title,
            type: kind,
            gridPos,
            datasource: DATASOURCE,
            fieldConfig: { defaults: { unit }, overrides: [] },
            targets: Object.entries(queries).map(([legendFormat, expr], queryIndex) => ({
                refId: String.fromCodePoint("A".charCodeAt(0) + queryIndex),
                datasource: DATASOURCE,
                expr,
                legendFormat,
            })),
        })),
    };
}
