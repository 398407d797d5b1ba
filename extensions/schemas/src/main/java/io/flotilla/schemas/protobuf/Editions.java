package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;

/** What sets the files of Protobuf's editions apart from proto2 and proto3. protobuf-java resolves their features. */
final class Editions {
    static final String SYNTAX = "editions";

    private Editions() {}

    /** Returns the edition of a year, or throws a {@link Mistake}. */
    static Edition named(String year) {
        return switch (year) {
            case "2023" -> Edition.EDITION_2023;
            case "2024" -> Edition.EDITION_2024;
            default -> throw new Mistake("edition \"" + year + "\" is not supported; use 2023 or 2024");
        };
    }

    static String year(Edition edition) {
        return edition.name().substring("EDITION_".length());
    }

    static boolean usedBy(FileDescriptor file) {
        return file.toProto().getSyntax().equals(SYNTAX);
    }

    /** A delimited message of an edition has the type GROUP too, but is declared like any other. */
    static boolean declaresGroup(FieldDescriptor field) {
        return field.toProto().getType() == FieldDescriptorProto.Type.TYPE_GROUP;
    }

    /** The word before {@code message} or {@code enum}, with its space. */
    static String modifier(SymbolVisibility visibility) {
        return switch (visibility) {
            case VISIBILITY_EXPORT -> "export ";
            case VISIBILITY_LOCAL -> "local ";
            case VISIBILITY_UNSET -> "";
        };
    }
}
