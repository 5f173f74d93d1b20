package io.pharos.broker.state.access;

/** What a broker requires of its callers, weakest first. A store records the {@link #number}. */
enum Protection {
    NONE(0, "nothing"),
    AUTHENTICATION(1, "authenticationEnabled=true or aclEnable=true"),
    AUTHORIZATION(2, "authenticationEnabled=true and authorizationEnabled=true, or aclEnable=true");

    final int number;

    /** The settings that give it. */
    final String settings;

    Protection(int number, String settings) {
        this.number = number;
        this.settings = settings;
    }

    /** The number of a later build counts as the strongest protection. */
    static Protection of(int number) {
        return switch (number) {
            case 0 -> NONE;
            case 1 -> AUTHENTICATION;
            default -> AUTHORIZATION;
        };
    }

    boolean isWeakerThan(Protection other) {
        return number < other.number;
    }
}
