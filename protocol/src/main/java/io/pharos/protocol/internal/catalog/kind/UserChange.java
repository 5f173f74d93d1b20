package io.pharos.protocol.internal.catalog.kind;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AclResource;
import io.pharos.protocol.internal.access.DeleteAcl;
import io.pharos.protocol.internal.access.PutAcl;
import io.pharos.protocol.internal.access.RotateSecret;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.access.UserRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The kinds of change that can take access away from a user. The names are stored in the name servers' notes. */
public enum UserChange {
    DELETION("user delete"),
    SECRET("user rotate"),
    STATUS("user update"),
    RIGHTS("acl");

    public static final String SECRET_FIELD = "secret";
    public static final String SUPER_FIELD = "super";
    public static final String ENABLED_FIELD = "enabled";
    public static final String RIGHT_FIELD = "right ";

    private final String command;

    UserChange(String command) {
        this.command = command;
    }

    /** The command that makes such a change, in quotes. */
    public String command() {
        return "'pharos " + command + "'";
    }

    /** The catalog's field for one entry of a user. */
    public static String fieldOf(AclEntry.Policy policy, AclResource resource) {
        return RIGHT_FIELD + policy + " " + resource;
    }

    /** The keys of the notes for a request, one for each field that it sets. Empty if it changes no existing user. */
    public static List<String> notesOf(String user, Request request) {
        List<String> notes = new ArrayList<>();
        if (request.spec().equals(UserRequest.DELETE)) {
            notes.add(NoteKeys.recorded(user, DELETION));
        } else if (request instanceof RotateSecret) {
            notes.add(NoteKeys.recorded(user, SECRET, SECRET_FIELD));
        } else if (request.spec().equals(UserRequest.UPDATE)) {
            UserInfo sent = UserInfo.decode(request.body().duplicate());
            Optional.ofNullable(sent.superUser())
                    .ifPresent(given -> notes.add(NoteKeys.recorded(user, STATUS, SUPER_FIELD)));
            Optional.ofNullable(sent.enabled())
                    .ifPresent(given -> notes.add(NoteKeys.recorded(user, STATUS, ENABLED_FIELD)));
            Optional.ofNullable(sent.password())
                    .ifPresent(given -> notes.add(NoteKeys.recorded(user, SECRET, SECRET_FIELD)));
        } else if (request instanceof PutAcl put) {
            put.acl()
                    .entries()
                    .forEach(entry ->
                            notes.add(NoteKeys.recorded(user, RIGHTS, fieldOf(entry.policy(), entry.resource()))));
        } else if (request instanceof DeleteAcl delete && delete.resource() != null) {
            notes.add(NoteKeys.recorded(user, RIGHTS, fieldOf(delete.policy(), delete.resource())));
        }
        return notes;
    }
}
