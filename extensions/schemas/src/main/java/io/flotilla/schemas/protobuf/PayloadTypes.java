package io.flotilla.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.util.JsonFormat.TypeRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The messages and extensions that a schema's payloads can hold, from its file and all imports. Thread-safe. */
final class PayloadTypes {
    /** The member of an {@code Any} in JSON that holds its type's URL. */
    static final String TYPE_MEMBER = "@type";

    /** The member that holds its content in base64, if the type is unknown. No field can have this name. */
    static final String BYTES_MEMBER = "@bytes";

    /** The member of a message that holds, in base64, the fields that its schema does not declare. */
    static final String UNKNOWN_MEMBER = "@unknown";

    private static final String ANY = "google.protobuf.Any";
    private static final Pattern OWN_JSON_FORM = Pattern.compile(
            "google\\.protobuf\\.(Any|Timestamp|Duration|FieldMask|Struct|(List|Bool|U?Int(32|64)|Float|Double|String|Bytes)?Value)");

    final TypeRegistry messages;
    final ExtensionRegistry extensions;

    /** Whether no payload can hold an {@code Any} or an extension. */
    final boolean plain;

    private final Map<Descriptor, List<FieldDescriptor>> required = new ConcurrentHashMap<>();

    PayloadTypes(FileDescriptor file) {
        Symbols symbols = Symbols.transitive(file);
        messages = TypeRegistry.newBuilder().add(file.getMessageTypes()).build();
        extensions = symbols.registry();
        plain = messages.find(ANY) == null && !symbols.extendsData();
    }

    List<FieldDescriptor> requiredFields(Descriptor type) {
        return required.computeIfAbsent(
                type,
                key -> key.getFields().stream()
                        .filter(FieldDescriptor::isRequired)
                        .toList());
    }

    @Nullable
    Descriptor byUrl(String url) {
        return messages.find(url.substring(url.lastIndexOf('/') + 1));
    }

    @Nullable
    FieldDescriptor field(Descriptor type, int number) {
        FieldDescriptor field = type.findFieldByNumber(number);
        return field != null ? field : extensionOf(type, extensions.findImmutableExtensionByNumber(type, number));
    }

    /** Finds a field by either of its names, or an extension by its full name in brackets. */
    @Nullable
    FieldDescriptor field(Descriptor type, String name) {
        if (name.startsWith("[") && name.endsWith("]")) {
            return extensionOf(type, extensions.findImmutableExtensionByName(name.substring(1, name.length() - 1)));
        }
        return type.getFields().stream()
                .filter(field ->
                        field.getName().equals(name) || field.getJsonName().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable FieldDescriptor extensionOf(
            Descriptor type, ExtensionRegistry.@Nullable ExtensionInfo found) {
        return found != null && found.descriptor.getContainingType().equals(type) ? found.descriptor : null;
    }

    static boolean isAny(Descriptor type) {
        return type.getFullName().equals(ANY);
    }

    /** Whether its JSON is something else than an object of its fields. */
    static boolean hasOwnJsonForm(Descriptor type) {
        return OWN_JSON_FORM.matcher(type.getFullName()).matches();
    }

    /** Whether the values of a field, list or map are messages. */
    static boolean holdsMessages(FieldDescriptor field) {
        return (field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field).getJavaType()
                == FieldDescriptor.JavaType.MESSAGE;
    }
}
