package io.pharos.interop.codec;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.jspecify.annotations.Nullable;

/**
 * The content of a frame, whichever side decoded it. It ignores distinctions that exist only in Apache RocketMQ's
 * memory: a missing and an empty field table, a null and a missing field, a missing and an empty body.
 */
record Frame(
        int code,
        String language,
        int version,
        int opaque,
        int flags,
        @Nullable String remark,
        Map<String, String> ext,
        ByteBuffer body) {

    static Frame of(Command command) {
        Map<String, String> ext = new HashMap<>();
        command.ext().forEach(ext::put);
        return new Frame(
                command.code(),
                command.language().name(),
                command.version(),
                command.opaque(),
                command.flags(),
                command.remark(),
                ext,
                command.body());
    }

    static Frame of(RemotingCommand command) {
        Map<String, String> ext = new HashMap<>();
        if (command.getExtFields() != null) {
            ext.putAll(command.getExtFields());
            ext.values().removeIf(Objects::isNull);
        }
        byte[] body = command.getBody();
        return new Frame(
                command.getCode(),
                command.getLanguage().name(),
                command.getVersion(),
                command.getOpaque(),
                command.getFlag(),
                command.getRemark(),
                ext,
                body == null ? Command.NO_BODY : ByteBuffer.wrap(body));
    }

    /** The same frame with other extension fields. */
    Frame withExt(Map<String, String> other) {
        return new Frame(code, language, version, opaque, flags, remark, other, body);
    }

    /** The same frame with another remark. */
    Frame withRemark(@Nullable String other) {
        return new Frame(code, language, version, opaque, flags, other, ext, body);
    }

    /** The same frame with another opaque. */
    Frame withOpaque(int other) {
        return new Frame(code, language, version, other, flags, remark, ext, body);
    }

    ExtFields extFields() {
        ExtFields.Builder fields = ExtFields.builder();
        ext.forEach(fields::put);
        return fields.build();
    }
}
