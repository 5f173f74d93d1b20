package io.pharos.app.generated.model;

/** The product has done something that the model does not permit. */
public final class Disagreement extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Rule rule;

    Disagreement(Rule rule, String message) {
        super(message);
        this.rule = rule;
    }

    public Rule rule() {
        return rule;
    }
}
