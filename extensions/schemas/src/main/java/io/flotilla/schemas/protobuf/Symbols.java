package io.flotilla.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The types and extensions that one file can see, with Protobuf's scoping rules in both directions. */
final class Symbols {
    private static final Set<String> KEYWORDS =
            Set.of("optional required repeated group map message enum oneof option reserved extend extensions stream"
                    .split(" "));

    private final FileDescriptor file;
    private final Set<FileDescriptor> files = new HashSet<>();
    /** Packages, types and services; a package maps to a file that has it. */
    private final Map<String, GenericDescriptor> scopes = new HashMap<>();

    private final Map<String, FieldDescriptor> extensions = new HashMap<>();
    private final Set<Descriptor> extended = new LinkedHashSet<>();
    private final ExtensionRegistry registry = ExtensionRegistry.newInstance();

    Symbols(FileDescriptor file) {
        this.file = file;
        add(file);
        file.getDependencies().forEach(this::add);
        // Serializers upload no file that is imported only for its options.
        file.toProto().getOptionDependencyList().stream()
                .map(BuiltInImports::find)
                .filter(Objects::nonNull)
                .forEach(this::add);
    }

    /** Includes what the imports import, since a record can hold values of all those files. */
    static Symbols transitive(FileDescriptor file) {
        Symbols symbols = new Symbols(file);
        Set<FileDescriptor> seen = new HashSet<>();
        Deque<FileDescriptor> pending = new ArrayDeque<>(file.getDependencies());
        while (!pending.isEmpty()) {
            FileDescriptor next = pending.remove();
            if (seen.add(next)) {
                symbols.add(next);
                pending.addAll(next.getDependencies());
            }
        }
        return symbols;
    }

    /** Whether any extension is more than a custom option. */
    boolean extendsData() {
        return extended.stream().anyMatch(type -> !type.getFile().getPackage().equals("google.protobuf"));
    }

    private void add(FileDescriptor visible) {
        if (!files.add(visible)) {
            return;
        }
        for (String name = visible.getPackage(); !name.isEmpty(); name = Names.parent(name)) {
            scopes.putIfAbsent(name, visible);
        }
        visible.getMessageTypes().forEach(this::add);
        visible.getEnumTypes().forEach(type -> scopes.putIfAbsent(type.getFullName(), type));
        visible.getServices().forEach(service -> scopes.putIfAbsent(service.getFullName(), service));
        visible.getExtensions().forEach(this::add);
        visible.getPublicDependencies().forEach(this::add);
    }

    private void add(Descriptor message) {
        scopes.putIfAbsent(message.getFullName(), message);
        message.getNestedTypes().forEach(this::add);
        message.getEnumTypes().forEach(type -> scopes.putIfAbsent(type.getFullName(), type));
        message.getExtensions().forEach(this::add);
    }

    private void add(FieldDescriptor extension) {
        extensions.putIfAbsent(extension.getFullName(), extension);
        extended.add(extension.getContainingType());
        if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
        } else {
            registry.add(extension);
        }
    }

    ExtensionRegistry registry() {
        return registry;
    }

    /** The extended messages of that name: more than one if a client uploaded its own {@code descriptor.proto}. */
    List<Descriptor> extended(String fullName) {
        return extended.stream()
                .filter(type -> type.getFullName().equals(fullName))
                .toList();
    }

    @Nullable
    GenericDescriptor type(String name, String scope) {
        return resolve(name, scope, scopes);
    }

    @Nullable
    FieldDescriptor extension(String name, String scope) {
        return resolve(name, scope, extensions);
    }

    /** The innermost scope that has the name's first part decides, whether or not it has the rest. */
    private <T> @Nullable T resolve(String name, String scope, Map<String, T> table) {
        if (name.startsWith(".")) {
            return table.get(name.substring(1));
        }
        int dot = name.indexOf('.');
        for (String outer = scope; !outer.isEmpty(); outer = Names.parent(outer)) {
            if (dot < 0
                    ? table.containsKey(outer + "." + name)
                    : scopes.containsKey(outer + "." + name.substring(0, dot))) {
                return table.get(outer + "." + name);
            }
        }
        return table.get(name);
    }

    /** Returns what people write: the shortest name for a type of the same package, and the full name for any other. */
    String shortName(GenericDescriptor type, String scope) {
        String full = type.getFullName();
        int start = type.getFile().getPackage().equals(file.getPackage()) ? full.length() : 0;
        do {
            start = full.lastIndexOf('.', start - 2) + 1;
            String name = full.substring(start);
            GenericDescriptor found = type(name, scope);
            if (found != null && found.getFullName().equals(full) && !startsWithKeyword(name)) {
                return name;
            }
        } while (start > 0);
        return "." + full;
    }

    private static boolean startsWithKeyword(String name) {
        return KEYWORDS.contains(name.split("\\.", 2)[0]) || DescriptorBuilder.SCALARS.containsKey(name);
    }
}
