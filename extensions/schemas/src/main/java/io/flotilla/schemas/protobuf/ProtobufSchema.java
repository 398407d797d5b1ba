package io.flotilla.schemas.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.PayloadDecoder;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.model.TypedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A file of proto2, proto3 or an edition, with its imports. Immutable and thread-safe. */
public final class ProtobufSchema implements Schema {
    /** A registered schema has no file name; clients use this one. */
    private static final String FILE_NAME = "default";

    private final FileDescriptor file;
    private final SchemaLimits limits;
    private final String text;
    private final String textToStore;
    private final PayloadTypes types;
    private final JsonEncoder json;
    private final boolean sentEntries;

    private ProtobufSchema(FileDescriptor file, boolean sentEntries, SchemaLimits limits) {
        this.file = file;
        this.limits = limits;
        this.text = ProtoPrinter.print(file, limits.maxTextChars());
        this.textToStore = sentEntries ? ProtoPrinter.printWithEntries(file, limits.maxTextChars()) : text;
        this.types = new PayloadTypes(file);
        this.json = new JsonEncoder(types, limits);
        this.sentEntries = sentEntries;
    }

    /**
     * Parses {@code .proto} text or a base64 {@code FileDescriptorProto}. Both forms of one schema have the same {@link #text}.
     * Unless {@code strict}, accepts mistakes that do not affect data, such as the use of a reserved number.
     */
    public static ProtobufSchema parse(SchemaSource source, SchemaLimits limits, boolean strict)
            throws InvalidSchemaException {
        try {
            Linker linker = new Linker(source.references(), limits);
            FileDescriptor sent = linker.link(FILE_NAME, source.text(), strict);
            String printed = ProtoPrinter.print(sent, limits.maxTextChars());
            boolean sentEntries =
                    Linker.isDescriptor(source.text()) || source.text().contains("map_entry");
            return new ProtobufSchema(
                    printed.equals(source.text()) ? sent : reparse(linker, printed), sentEntries, limits);
        } catch (Mistake e) {
            throw new InvalidSchemaException(Mistake.reason(e));
        }
    }

    /** A registry stores the printed text, so that must parse, and is what this schema has to behave like. */
    private static FileDescriptor reparse(Linker linker, String printed) {
        try {
            return linker.link(FILE_NAME, printed, false);
        } catch (Mistake e) {
            throw new Mistake("the schema is not supported in its printed .proto form: " + Mistake.reason(e));
        }
    }

    /** Returns the base64 {@code FileDescriptorProto}, without its imports' content. */
    public String serialized() {
        return Base64.getEncoder().encodeToString(file.toProto().toByteArray());
    }

    FileDescriptor descriptor() {
        return file;
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String text() {
        return text;
    }

    /** A sender that declares map entries counts them in its message indexes, so readers of the text must find them too. */
    @Override
    public String textToStore() {
        return textToStore;
    }

    @Override
    public String normalizedText() {
        return ProtoPrinter.printNormalized(file);
    }

    @Override
    public @Nullable String name() {
        return file.getMessageTypes().isEmpty()
                ? null
                : file.getMessageTypes().get(0).getFullName();
    }

    @Override
    public List<Incompatibility> problemsReading(Schema writer) {
        if (!(writer instanceof ProtobufSchema other)) {
            throw new IllegalArgumentException("The writer's schema is " + writer.type() + ", not PROTOBUF");
        }
        return ProtobufCompatibility.problems(file, other.file);
    }

    /** Also decodes a first message without indexes, as KafkaJS's client writes it. {@link #validate} refuses that: most readers fail on it. */
    @Override
    public String decode(ByteBuffer payload) throws InvalidDataException {
        return print(toMessage(read(payload)));
    }

    /** Both forms have the default values. One has the JSON names, and one the names of the {@code .proto} file. */
    @Override
    public List<String> otherForms(ByteBuffer payload) throws InvalidDataException {
        return otherForms(toMessage(read(payload)));
    }

    List<String> otherForms(Message message) throws InvalidDataException {
        return List.of(
                JsonDecoder.print(message, JsonDecoder.Form.WITH_DEFAULTS, types, limits),
                JsonDecoder.print(message, JsonDecoder.Form.AS_DECLARED, types, limits));
    }

    @Override
    public @Nullable String ambiguity(ByteBuffer payload) throws InvalidDataException {
        if (payload.hasRemaining() && payload.get(payload.position()) == 0) {
            return null; // The file's first message, as in most records, needs no second pass.
        }
        Checked checked = read(payload);
        return checked.otherType() == null
                ? null
                : "it is shown as a " + checked.type().getFullName() + ", but may also be a "
                        + checked.otherType().getFullName() + "; declare nested messages before map fields";
    }

    @Override
    public PayloadDecoder bareDecoder(@Nullable String message) throws InvalidDataException {
        return new BareMessage(this, message(message));
    }

    String print(Message message) throws InvalidDataException {
        return JsonDecoder.print(message, JsonDecoder.Form.CANONICAL, types, limits);
    }

    String printDeclared(Message message) throws InvalidDataException {
        return JsonDecoder.printDeclared(message, types, limits);
    }

    /**
     * A valid message's bytes and type.
     *
     * @param otherType a second type that its indexes can mean, and that the bytes fit equally well
     */
    record Checked(
            Descriptor type,
            ByteBuffer bytes,
            PayloadCheck.Result result,
            @Nullable Descriptor otherType) {}

    Checked read(ByteBuffer payload) throws InvalidDataException {
        try {
            MessageIndexes.read(CodedInputStream.newInstance(payload.duplicate()), file);
        } catch (InvalidDataException noIndexes) {
            if (!payload.hasRemaining()) {
                throw noIndexes;
            }
            try {
                return check(message(null), payload);
            } catch (InvalidDataException e) {
                throw noIndexes;
            }
        }
        return check(payload);
    }

    Message toMessage(Checked checked) throws InvalidDataException {
        if (checked.result().weight() > limits.maxDecodedChars()) {
            throw new InvalidDataException(
                    "the payload has too many values to decode within " + limits.maxDecodedChars() + " characters");
        }
        CodedInputStream in = CodedInputStream.newInstance(checked.bytes().duplicate());
        in.setRecursionLimit(limits.maxDepth());
        Descriptor type = checked.type();
        try {
            return DynamicMessage.newBuilder(type)
                    .mergeFrom(in, types.extensions)
                    .buildPartial();
        } catch (IOException e) {
            throw new InvalidDataException("message " + type.getFullName() + ": " + Mistake.reason(e));
        }
    }

    @Override
    public TypedReader typedReader() {
        return new TypedProtobuf(this);
    }

    @Override
    public void validate(ByteBuffer payload) throws InvalidDataException {
        check(payload);
    }

    private Checked check(ByteBuffer payload) throws InvalidDataException {
        CodedInputStream in = CodedInputStream.newInstance(payload.duplicate());
        List<Descriptor> candidates = MessageIndexes.read(in, file);
        ByteBuffer bytes = payload.slice().position(in.getTotalBytesRead());
        // All clients count the map entries that a schema spells out.
        return candidates.size() == 1 || sentEntries
                ? check(candidates.get(0), bytes)
                : betterFit(candidates.get(0), candidates.get(1), bytes);
    }

    Checked check(Descriptor type, ByteBuffer bytes) throws InvalidDataException {
        CodedInputStream in = CodedInputStream.newInstance(bytes.duplicate());
        return new Checked(type, bytes, PayloadCheck.check(in, type, types, limits.maxDepth()), null);
    }

    private Checked betterFit(Descriptor usualType, Descriptor otherType, ByteBuffer bytes)
            throws InvalidDataException {
        Checked other;
        try {
            other = check(otherType, bytes);
        } catch (InvalidDataException notTheOtherType) {
            return check(usualType, bytes);
        }
        try {
            Checked usual = check(usualType, bytes);
            if (usual.result().asDeclared() == other.result().asDeclared()) {
                return new Checked(usualType, bytes, usual.result(), otherType);
            }
            return usual.result().asDeclared() ? usual : other;
        } catch (InvalidDataException notTheUsualType) {
            return other;
        }
    }

    @Override
    public String messageOf(ByteBuffer payload) throws InvalidDataException {
        return read(payload).type().getFullName();
    }

    @Override
    public @Nullable JsonNode template(@Nullable String message) throws InvalidDataException {
        return ProtobufTemplate.of(message(message));
    }

    @Override
    public byte[] encode(String value, @Nullable String message) throws InvalidDataException {
        Descriptor type = message(message);
        Message parsed = json.parse(value, type);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            MessageIndexes.write(type, out);
            parsed.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] payload = bytes.toByteArray();
        check(type, ByteBuffer.wrap(payload).position(payload.length - parsed.getSerializedSize()));
        return payload;
    }

    @Override
    public List<String> names() {
        return messages().stream().map(Descriptor::getFullName).toList();
    }

    @Override
    public List<String> fieldNames() {
        return file.getMessageTypes().stream()
                .flatMap(message -> message.getFields().stream())
                .map(FieldDescriptor::getName)
                .toList();
    }

    /** The messages of this file, the outer ones first. */
    private List<Descriptor> messages() {
        List<Descriptor> all = new ArrayList<>(file.getMessageTypes());
        for (int i = 0; i < all.size(); i++) {
            all.addAll(MessageIndexes.declaredIn(all.get(i)));
        }
        return all;
    }

    /** Finds a message of this file by its full name, or by its name within the package. */
    Descriptor message(@Nullable String name) throws InvalidDataException {
        List<Descriptor> all = messages();
        for (Descriptor type : all) {
            String full = type.getFullName();
            if (name == null
                    || full.equals(name)
                    || ("." + full).equals(name)
                    || full.equals(file.getPackage() + "." + name)) {
                return type;
            }
        }
        throw new InvalidDataException(
                all.isEmpty()
                        ? "the schema declares no message"
                        : Mistake.shorten("the schema has no message " + name + "; it has "
                                + all.stream().map(Descriptor::getFullName).collect(Collectors.joining(", "))));
    }
}
