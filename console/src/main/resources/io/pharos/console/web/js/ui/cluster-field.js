import { h } from "preact";
import { useResource } from "../api.js";
import { t } from "../i18n.js";
import { field } from "./form.js";

function ClusterField() {
    /** @type {Resource<Api.Cluster>} */
    const { data } = useResource("/cluster", { intervalMillis: 0 });
    const clusters = [...new Set(data?.cluster.brokers.map(({ cluster }) => cluster))];
    const options = Object.fromEntries(clusters.map((name) => [name, name]));
    return clusters.length > 1 ? field({ name: "cluster", label: t("Cluster"), options }) : null;
}

/** Lets a form choose the cluster, if there are several. */
export const clusterField = () => h(ClusterField, null);
