package io.pharos.interop.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONObject;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A response as received on the wire, decoded without any Pharos codec.
 *
 * @param code the response code
 * @param remark the remark; null if absent
 * @param fields the extension fields, empty if absent
 * @param body the body as text, empty if absent
 */
public record RawResponse(int code, @Nullable String remark, Map<String, String> fields, String body) {

    static RawResponse of(byte[] header, byte[] body) {
        JSONObject json = JSON.parseObject(header);
        Map<String, String> fields = new java.util.TreeMap<>();
        @Nullable JSONObject ext = json.getJSONObject("extFields");
        if (ext != null) {
            ext.forEach((key, value) -> fields.put(key, String.valueOf(value)));
        }
        return new RawResponse(json.getIntValue("code"), json.getString("remark"), fields, new String(body, UTF_8));
    }

    /** The body as JSON; both of Apache RocketMQ's dialects are read. */
    public JSONObject json() {
        return JSON.parseObject(body);
    }

    /** The body in canonical order, so that two responses can be compared. */
    public String canonicalBody() {
        return Canonical.text(json());
    }
}
