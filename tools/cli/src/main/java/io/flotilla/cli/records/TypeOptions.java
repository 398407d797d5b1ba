package io.flotilla.cli.records;

import io.flotilla.client.records.Decoder;
import io.flotilla.client.records.RecordType;
import io.flotilla.client.records.TypedDecoder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} and {@code consume} that name the types of keys and values. */
@NullMarked
final class TypeOptions {
    @Option(
            names = "--key-type",
            paramLabel = "TYPE",
            description = "The type of keys, as Kafka's serializers write it: ${COMPLETION-CANDIDATES}.")
    private @Nullable RecordType keys;

    @Option(names = "--value-type", paramLabel = "TYPE", description = "The type of values, likewise.")
    private @Nullable RecordType values;

    /** Returns null if the option was not given. */
    @Nullable
    RecordType of(boolean isKey) {
        return isKey ? keys : values;
    }

    boolean isEmpty() {
        return keys == null && values == null;
    }

    TypedDecoder before(Decoder untyped) {
        return new TypedDecoder(keys, values, untyped);
    }
}
