type Children = import("preact").ComponentChildren;

/** The state of a request. After a failed refresh, it has the error and the last data. */
type Resource<T> = { data?: T; error?: Error };

type Column<T> = { title: string; cell: (row: T) => Children; class?: string };

type FormValues = Record<string, string>;
