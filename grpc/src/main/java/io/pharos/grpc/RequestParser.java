package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;

/**
 * Parses the requests of one method, after checking their shape. The check bounds the objects that a request becomes. It
 * also refuses a message field that occurs twice, which the API's published classes merge in quadratic time
 * (CVE-2022-3171).
 */
final class RequestParser<Q extends Message> {
    private static final int MAX_FIELDS = 200_000;

    /** Leaves the parsing to the call, which can refuse a request with a status of the API. */
    static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                if (!(stream instanceof KnownLength)) {
                    return stream.readAllBytes();
                }
                byte[] bytes = new byte[stream.available()];
                stream.readNBytes(bytes, 0, bytes.length);
                return bytes;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    };

    private final Q prototype;
    private final Class<Q> type;

    RequestParser(MethodDescriptor<Q, ?> method) {
        MethodDescriptor.PrototypeMarshaller<Q> marshaller =
                (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        prototype = Objects.requireNonNull(marshaller.getMessagePrototype());
        type = marshaller.getMessageClass();
    }

    /** The result shares the array. */
    Q parse(byte[] bytes) {
        try {
            int unused = check(CodedInputStream.newInstance(bytes), prototype.getDescriptorForType(), MAX_FIELDS);
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true);
            return type.cast(prototype.getParserForType().parseFrom(in));
        } catch (IOException malformed) {
            throw new ApiException(Code.BAD_REQUEST, "the request is malformed: " + malformed.getMessage());
        }
    }

    /** Returns how many more fields are allowed. The API's types are not recursive. */
    private static int check(CodedInputStream in, Descriptor type, int allowedFields) throws IOException {
        int left = allowedFields;
        long seen = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            if (--left < 0) {
                throw new InvalidProtocolBufferException(
                        "it has more than " + MAX_FIELDS + " fields; send smaller batches");
            }
            if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                throw new InvalidProtocolBufferException("it has a group field");
            }
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null
                    || field.getType() != FieldDescriptor.Type.MESSAGE
                    || wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.skipField(tag);
                continue;
            }
            long bit = 1L << field.getIndex();
            if (!field.isRepeated() && (seen & bit) != 0) {
                throw new InvalidProtocolBufferException("the field " + field.getName() + " occurs twice");
            }
            seen |= bit;
            int outer = in.pushLimit(in.readRawVarint32());
            left = check(in, field.getMessageType(), left);
            in.popLimit(outer);
        }
        return left;
    }
}
