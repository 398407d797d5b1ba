package io.flotilla.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.squareup.wire.schema.Location;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaSource.Reference;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/**
 * Links one schema with its imports. As in protoc, an import path names one file for the whole schema: the nearest reference of that name,
 * else a built-in file. A stored schema may name its references otherwise, as Karapace allows.
 */
final class Linker {
    private static final String NEITHER = "the schema is neither .proto text nor a base64 FileDescriptorProto";
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/\\r\\n]++={0,2}");

    /** Linking an import recurses. */
    private static final int MAX_IMPORT_DEPTH = 500;

    private final SchemaLimits limits;
    private final Map<String, SchemaSource> references = new HashMap<>();
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Set<String> started = new HashSet<>();
    private final List<Reference> direct;
    private int depth;

    Linker(List<Reference> direct, SchemaLimits limits) {
        this.limits = limits;
        this.direct = direct;
        Set<SchemaSource> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Queue<Reference> queue = new ArrayDeque<>(direct);
        for (Reference reference = queue.poll(); reference != null; reference = queue.poll()) {
            references.putIfAbsent(reference.name(), reference.source());
            if (seen.add(reference.source())) {
                queue.addAll(reference.source().references());
            }
            if (references.size() > limits.maxReferences()) {
                throw new Mistake("a schema may refer to at most " + limits.maxReferences() + " others");
            }
        }
    }

    static boolean isDescriptor(String text) {
        return BASE64.matcher(text.strip()).matches();
    }

    /** Takes {@code .proto} text or a base64 descriptor. */
    FileDescriptor link(String name, String text, boolean strict) {
        if (text.length() > limits.maxTextChars()) {
            throw new Mistake("the schema has " + text.length() + " characters; the limit is " + limits.maxTextChars());
        }
        String content = JsonText.withoutByteOrderMark(text);
        if (content.isBlank()) {
            throw new Mistake("the schema is empty");
        }
        return isDescriptor(content) ? linkDescriptor(name, content, strict) : linkText(name, content, strict);
    }

    private FileDescriptor linkText(String name, String text, boolean strict) {
        DescriptorBuilder builder = new DescriptorBuilder(ProtoText.parse(text, limits.maxDepth()), limits.maxDepth());
        BiFunction<String, String, Mistake> mistake = (element, reason) -> {
            Location location = builder.location(element);
            return location == null
                    ? new Mistake(element + ": " + reason)
                    : new Mistake(location, element + ": " + reason);
        };
        FileDescriptor draft = build(builder.build(name, null), strict, mistake);
        FileDescriptor file = build(builder.build(name, new Symbols(draft)), strict, mistake);
        DescriptorRules.check(file, strict, mistake);
        return file;
    }

    private FileDescriptor linkDescriptor(String name, String base64, boolean strict) {
        FileDescriptorProto proto;
        try {
            proto = FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new Mistake(NEITHER);
        }
        if (proto.getSyntax().equals(Editions.SYNTAX)) {
            Editions.named(Editions.year(proto.getEdition()));
        } else if (proto.hasEdition() || !List.of("", "proto2", "proto3").contains(proto.getSyntax())) {
            throw new Mistake("the syntax must be proto2 or proto3 without an edition, or editions with one");
        }
        if (proto.toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .build()
                        .getSerializedSize()
                == 0) {
            throw new Mistake(NEITHER);
        }
        BiFunction<String, String, Mistake> mistake = (element, reason) -> new Mistake(element + ": " + reason);
        FileDescriptor file =
                build(proto.toBuilder().setName(name).clearSourceCodeInfo().build(), strict, mistake);
        DescriptorRules.check(file, strict, mistake);
        return file;
    }

    private FileDescriptor build(
            FileDescriptorProto proto, boolean strict, BiFunction<String, String, Mistake> mistake) {
        DescriptorRules.checkNames(proto);
        if (!strict) {
            pairMisnamedReferences(proto);
        }
        // A stream would take several times the stack in a long chain of imports.
        FileDescriptor[] imports = new FileDescriptor[proto.getDependencyCount()];
        for (int i = 0; i < imports.length; i++) {
            imports[i] = imported(proto.getDependency(i));
        }
        try {
            return FileDescriptor.buildFrom(proto, imports);
        } catch (DescriptorValidationException e) {
            throw mistake.apply(e.getProblemSymbolName(), e.getDescription());
        } catch (RuntimeException e) {
            // protobuf-java expects descriptors that protoc has checked.
            throw new Mistake("the schema is malformed: " + Mistake.reason(e));
        }
    }

    /** Gives each import that names nothing a reference that no import names: one with the same file name, or else the next. */
    private void pairMisnamedReferences(FileDescriptorProto file) {
        SchemaSource source = references.get(file.getName());
        List<Reference> spare = new ArrayList<>(source == null ? direct : source.references());
        Set<String> paths = new LinkedHashSet<>(file.getDependencyList());
        spare.removeIf(reference -> paths.contains(reference.name()));
        paths.stream()
                .map(references::get)
                .filter(Objects::nonNull)
                .forEach(taken ->
                        spare.removeIf(reference -> reference.source().text().equals(taken.text())));
        for (boolean byName : List.of(true, false)) {
            for (String path : paths) {
                if (!references.containsKey(path) && BuiltInImports.find(path) == null) {
                    for (int i = 0; i < spare.size(); i++) {
                        if (!byName || fileName(spare.get(i).name()).equals(fileName(path))) {
                            references.put(path, spare.remove(i).source());
                            break;
                        }
                    }
                }
            }
        }
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private FileDescriptor imported(String path) {
        FileDescriptor file = linked.get(path);
        if (file != null) {
            return file;
        }
        SchemaSource source = references.get(path);
        if (source == null) {
            file = BuiltInImports.find(path);
            if (file == null) {
                throw new Mistake("import \"" + path
                        + "\" is not built in; register that file, and add a reference of that name");
            }
        } else if (source.type() != SchemaType.PROTOBUF) {
            throw new Mistake("reference \"" + path + "\" is " + source.type() + ", not PROTOBUF");
        } else if (!started.add(path)) {
            throw new Mistake("\"" + path + "\" imports itself");
        } else if (++depth > MAX_IMPORT_DEPTH) {
            throw new Mistake("imports may be nested at most " + MAX_IMPORT_DEPTH + " deep");
        } else {
            try {
                file = link(path, source.text(), false);
                depth--;
            } catch (Mistake e) {
                throw depth > MAX_IMPORT_DEPTH ? e : new Mistake("in \"" + path + "\": " + Mistake.reason(e));
            }
        }
        linked.put(path, file);
        return file;
    }
}
