package io.flotilla.schemas.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.compiler.PluginProtos;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The imports that serializers never upload. Thread-safe. */
final class BuiltInImports {
    /** Admits no dots or further slashes, so an import cannot name any other resource. */
    private static final Pattern RESOURCE =
            Pattern.compile("(google/type|google/protobuf|confluent|confluent/types?)/[a-z_]+\\.proto");

    private static final Map<String, FileDescriptor> FILES = new ConcurrentHashMap<>();

    static {
        List.of(
                        AnyProto.getDescriptor(),
                        ApiProto.getDescriptor(),
                        DescriptorProtos.getDescriptor(),
                        DurationProto.getDescriptor(),
                        EmptyProto.getDescriptor(),
                        FieldMaskProto.getDescriptor(),
                        JavaFeaturesProto.getDescriptor(),
                        PluginProtos.getDescriptor(),
                        SourceContextProto.getDescriptor(),
                        StructProto.getDescriptor(),
                        TimestampProto.getDescriptor(),
                        TypeProto.getDescriptor(),
                        WrappersProto.getDescriptor())
                .forEach(file -> FILES.put(file.getName(), file));
    }

    private BuiltInImports() {}

    static @Nullable FileDescriptor find(String path) {
        if (!FILES.containsKey(path) && RESOURCE.matcher(path).matches()) {
            // Clients spell the directory of decimal.proto both ways.
            try (InputStream in = BuiltInImports.class.getResourceAsStream(path.replace("/types/", "/type/"))) {
                if (in != null) {
                    // Linking finds imports here, so computeIfAbsent would recurse.
                    FILES.putIfAbsent(
                            path,
                            new Linker(List.of(), SchemaLimits.DEFAULT)
                                    .link(path, new String(in.readAllBytes(), UTF_8), true));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return FILES.get(path);
    }
}
