type Children = import("preact").ComponentChildren;

/** The state of a request. After a failed refresh, it has the error and the last data. */
type Resource<T> = { data?: T; error?: Error };

type Column<T> = {
    title: string;
    cell: (row: T) => Children;
    /** A narrow screen hides the class `wide`. */
    class?: string;
    /** A long text, which gets a row of its own after the cell's. */
    note?: (row: T) => Children;
    /** The name by which the server sorts it. */
    sort?: string;
    /** What the browser sorts it by. */
    value?: (row: T) => string | number;
    /** Whether the highest comes first; by default, in the class `number`. */
    descending?: boolean;
};

type FormValues = Record<string, string>;
