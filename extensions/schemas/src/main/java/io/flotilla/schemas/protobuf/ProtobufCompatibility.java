package io.flotilla.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.flotilla.schemas.model.Incompatibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds why a reader's schema cannot read a writer's data. Messages match by name and fields by number. The order of messages is free, because
 * a record's message indexes refer to the writer's schema.
 */
final class ProtobufCompatibility {
    private static final int MAX_PROBLEMS = 100;

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final FileDescriptor readerFile;
    private final FileDescriptor writerFile;
    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    private final Queue<Pair> pending = new ArrayDeque<>();

    private ProtobufCompatibility(FileDescriptor reader, FileDescriptor writer) {
        readerFile = reader;
        writerFile = writer;
    }

    static List<Incompatibility> problems(FileDescriptor reader, FileDescriptor writer) {
        return new ProtobufCompatibility(reader, writer).compare();
    }

    private List<Incompatibility> compare() {
        if (!readerFile.getPackage().equals(writerFile.getPackage())) {
            add(
                    "PACKAGE_CHANGED",
                    "#/",
                    "The reader's package is '" + readerFile.getPackage() + "', but the writer's is '"
                            + writerFile.getPackage() + "'");
        }
        declared(readerFile.getMessageTypes(), writerFile.getMessageTypes());
        for (Pair pair = pending.poll(); pair != null && problems.size() < MAX_PROBLEMS; pair = pending.poll()) {
            fields(pair.reader(), pair.writer());
            oneofs(pair.reader(), pair.writer());
        }
        return List.copyOf(problems);
    }

    /** Any message that the writer's file declares can be a record's. Imported ones count only where a field uses them. */
    private void declared(List<Descriptor> readers, List<Descriptor> writers) {
        Map<String, Descriptor> byName = new HashMap<>();
        readers.forEach(reader -> byName.put(reader.getName(), reader));
        for (Descriptor writer : writers) {
            Descriptor reader = byName.get(writer.getName());
            if (reader != null) {
                visit(reader, writer);
                declared(reader.getNestedTypes(), writer.getNestedTypes());
            } else if (!writer.getOptions().getMapEntry()) {
                add("MESSAGE_REMOVED", path(writer), "The reader lacks the writer's message " + writer.getFullName());
            }
        }
    }

    private void visit(Descriptor reader, Descriptor writer) {
        Pair pair = new Pair(reader, writer);
        if (!reader.equals(writer) && seen.add(pair)) {
            pending.add(pair);
        }
    }

    private void fields(Descriptor reader, Descriptor writer) {
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
            if (read != null) {
                type(read, written, path(written));
                label(read, written);
            } else if (written.isRequired()) {
                add(
                        "REQUIRED_FIELD_REMOVED",
                        path(written),
                        "The reader lacks the writer's required field " + written.getFullName());
            }
        }
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                add(
                        "REQUIRED_FIELD_ADDED",
                        path(writer) + "/" + read.getNumber(),
                        "The reader requires " + read.getFullName() + ", but the writer does not");
            }
        }
    }

    private void type(FieldDescriptor read, FieldDescriptor written, String path) {
        if (!kind(read).equals(kind(written))) {
            changed("FIELD_KIND_CHANGED", path, read, written);
        } else if (read.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            if (encoding(read) != encoding(written)) {
                changed("FIELD_SCALAR_KIND_CHANGED", path, read, written);
            }
        } else if (read.isMapField() || sameName(read.getMessageType(), written.getMessageType())) {
            visit(read.getMessageType(), written.getMessageType());
        } else {
            changed("FIELD_NAMED_TYPE_CHANGED", path, read, written);
        }
    }

    /** A change of the package is reported once, and not again for each field. */
    private boolean sameName(Descriptor reader, Descriptor writer) {
        return reader.getFullName().equals(writer.getFullName())
                || localName(reader, readerFile).equals(localName(writer, writerFile));
    }

    private static String kind(FieldDescriptor field) {
        if (field.isMapField()) {
            return "map";
        }
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? field.getType().name()
                : "scalar";
    }

    /** Returns one type for all that read each other's bytes. */
    private static FieldDescriptor.Type encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, UINT32, UINT64, BOOL, ENUM -> FieldDescriptor.Type.INT64;
            case SINT32 -> FieldDescriptor.Type.SINT64;
            case SFIXED32 -> FieldDescriptor.Type.FIXED32;
            case SFIXED64 -> FieldDescriptor.Type.FIXED64;
            case STRING -> FieldDescriptor.Type.BYTES;
            default -> field.getType();
        };
    }

    /** Repeated numbers may be packed, which a singular field cannot read. Repeated strings, bytes and messages never are. */
    private void label(FieldDescriptor read, FieldDescriptor written) {
        boolean labeled = written.isRequired() || (written.hasPresence() && written.getRealContainingOneof() == null);
        if (written.isRepeated() ? !read.isRepeated() && written.isPackable() : read.isPackable() && labeled) {
            changed("FIELD_NUMERIC_LABEL_CHANGED", path(written), read, written);
        }
    }

    private void oneofs(Descriptor reader, Descriptor writer) {
        Map<String, OneofDescriptor> writerOneofs = new HashMap<>();
        writer.getRealOneofs().forEach(oneof -> writerOneofs.put(oneof.getName(), oneof));
        for (OneofDescriptor oneof : reader.getRealOneofs()) {
            String path = path(writer) + "/" + oneof.getName();
            OneofDescriptor before = writerOneofs.get(oneof.getName());
            for (FieldDescriptor written : before == null ? List.<FieldDescriptor>of() : before.getFields()) {
                FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
                if (read == null || !oneof.equals(read.getContainingOneof())) {
                    add(
                            "ONEOF_FIELD_REMOVED",
                            path + "/" + written.getNumber(),
                            "The reader's oneof " + oneof.getName() + " lacks the writer's field "
                                    + written.getFullName());
                }
            }
            moved(oneof, writer, before != null, path);
        }
    }

    /** A oneof keeps one value, so it must not join fields that the writer can set together. */
    private void moved(OneofDescriptor oneof, Descriptor writer, boolean existed, String path) {
        List<FieldDescriptor> moved = new ArrayList<>();
        Set<Object> independent = new HashSet<>();
        for (FieldDescriptor read : oneof.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (written != null) {
                OneofDescriptor home = written.getRealContainingOneof();
                if (home == null || !home.getName().equals(oneof.getName())) {
                    moved.add(written);
                    independent.add(home == null ? written : home);
                }
            }
        }
        String names = moved.stream().limit(10).map(FieldDescriptor::getName).collect(Collectors.joining(", "));
        if (independent.size() > 1) {
            add(
                    "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
                    path,
                    "The writer can set " + names + " together, but the reader's oneof " + oneof.getFullName()
                            + " keeps only one");
        } else if (existed && !moved.isEmpty()) {
            add(
                    "FIELD_MOVED_TO_EXISTING_ONEOF",
                    path,
                    "The reader has " + names + " inside oneof " + oneof.getFullName()
                            + ", but the writer has it outside");
        }
    }

    private void changed(String kind, String path, FieldDescriptor read, FieldDescriptor written) {
        add(
                kind,
                path,
                "Field " + written.getFullName() + " is " + describe(read) + " for the reader, but " + describe(written)
                        + " for the writer");
    }

    private static String describe(FieldDescriptor field) {
        if (field.isMapField()) {
            return "a map";
        }
        String type = field.getType().name().toLowerCase(Locale.ROOT);
        return (field.isRepeated() ? "repeated " : "")
                + (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                        ? type + " " + field.getMessageType().getFullName()
                        : type);
    }

    private String path(FieldDescriptor written) {
        return path(written.getContainingType()) + "/" + written.getNumber();
    }

    private String path(Descriptor writer) {
        String name = localName(writer, writerFile);
        return "#/" + (name.startsWith(".") ? name.substring(1) : name.replace('.', '/'));
    }

    /** The name within the package for a message of the file itself, else the full name after a dot. */
    private static String localName(Descriptor message, FileDescriptor file) {
        if (!message.getFile().equals(file)) {
            return "." + message.getFullName();
        }
        return message.getFullName()
                .substring(file.getPackage().isEmpty() ? 0 : file.getPackage().length() + 1);
    }

    private void add(String kind, String path, String description) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(new Incompatibility(kind, path, description));
        }
    }
}
