package io.flotilla.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.PayloadDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes messages of one type that have no indexes before them. */
record BareMessage(ProtobufSchema schema, Descriptor type) implements PayloadDecoder {
    @Override
    public String decode(ByteBuffer data) throws InvalidDataException {
        return schema.print(schema.toMessage(schema.check(type, data)));
    }

    @Override
    public List<String> otherForms(ByteBuffer data) throws InvalidDataException {
        return schema.otherForms(schema.toMessage(schema.check(type, data)));
    }

    /** Protobuf skips unknown fields, so a message of another type often decodes without an error. */
    @Override
    public @Nullable String ambiguity(ByteBuffer data) throws InvalidDataException {
        return schema.check(type, data).result().asDeclared()
                ? null
                : "it holds data that " + type.getFullName() + " does not declare, so it may be another message";
    }
}
