import { createContext, h } from "preact";
import { useContext, useId, useState } from "preact/hooks";
import { ApiError, asError } from "../api.js";
import { el } from "../dom.js";
import { banner } from "./states.js";

/** The failure to show at a field. */
export const FieldError = createContext(/** @type {Error | undefined} */ (undefined));

/** @param {HTMLFormElement} form */
export const valuesOf = (form) => /** @type {FormValues} */ (Object.fromEntries(new FormData(form)));

/**
 * @typedef {object} FieldProps
 * @property {string} name the API's name of the field
 * @property {string} label
 * @property {string} [hint]
 * @property {string | number | boolean} [initial]
 * @property {"text" | "password" | "textarea" | "checkbox" | "datetime-local"} [type]
 * @property {Record<string, string>} [options] labels by value; makes it a select
 * @property {Record<string, unknown>} [attributes]
 */

/** @param {FieldProps} props */
function Field({ name, label, hint, initial, type = "text", options, attributes }) {
    const id = useId();
    // Data refreshes must not overwrite what the user has typed.
    const [first] = useState(initial);
    const failure = useContext(FieldError);
    const error = failure instanceof ApiError && failure.field === name ? failure.message : null;
    const note =
        (error ?? hint) &&
        el(error ? "p.field-error" : "p.hint", { id: `${id}-note`, role: error && "alert" }, error ?? hint);
    const common = { id, name, "aria-invalid": !!error, "aria-describedby": note ? `${id}-note` : null, ...attributes };
    if (type === "checkbox") {
        const box = el("input", { ...common, type, value: "true", defaultChecked: first });
        return el("div.field.checkbox", el("label.check", box, label), note);
    }
    const choices = Object.entries(options ?? {}).map(([value, text]) =>
        el("option", { key: value, value, defaultSelected: value === first }, text),
    );
    const typed = { autocomplete: "off", spellcheck: false, defaultValue: first, ...common };
    const control = options
        ? el("select", common, choices)
        : type === "textarea"
          ? el("textarea", typed)
          : el("input", { ...typed, type });
    return el("div.field", el("label", { for: id }, label), control, note);
}

/** @param {FieldProps} props */
export const field = (props) => h(Field, { key: props.name, ...props });

/**
 * Submits its fields. A failure is shown at its field, or else below all fields.
 * @param {{onSubmit: (values: FormValues) => Promise<unknown>, onInput?: (values: FormValues) => void,
 *     footer: (busy: boolean) => Children, children?: Children}} props
 */
export function Form({ onSubmit, onInput, footer, children }) {
    const [state, setState] = useState(/** @type {{busy?: boolean, error?: Error, atField?: boolean}} */ ({}));
    /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
    const submit = async (event) => {
        event.preventDefault();
        const form = event.currentTarget;
        if (state.busy) return;
        setState({ busy: true });
        try {
            await onSubmit(valuesOf(form));
            setState({});
        } catch (failure) {
            const input = failure instanceof ApiError && failure.field && form.elements.namedItem(failure.field);
            setState({ error: asError(failure), atField: input instanceof HTMLElement });
            if (input instanceof HTMLElement) input.focus();
        }
    };
    /** @param {{currentTarget: HTMLFormElement}} event */
    const input = (event) => onInput?.(valuesOf(event.currentTarget));
    return el(
        "form",
        { onSubmit: submit, onInput: input, noValidate: true },
        el(
            "div.dialog-body",
            h(FieldError.Provider, { value: state.error }, children),
            state.error && !state.atField && banner("bad", state.error.message),
        ),
        el("div.dialog-footer", footer(!!state.busy)),
    );
}
