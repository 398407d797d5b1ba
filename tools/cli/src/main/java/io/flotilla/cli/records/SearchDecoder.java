package io.flotilla.cli.records;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.ClientException;
import io.flotilla.client.records.Decoded;
import io.flotilla.client.records.Decoder;
import io.flotilla.console.schemas.RegistryDecoder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decodes for a search, also without {@code --decode}. It looks for the registry only when a record names a schema, and warns of the
 * first record that stays bytes. For one thread.
 */
@NullMarked
final class SearchDecoder implements Decoder {
    private final Supplier<Decoder> loader;
    private final Consumer<String> warnings;
    private @Nullable Decoder decoder;
    private boolean warned;

    SearchDecoder(Supplier<Decoder> loader, Consumer<String> warnings) {
        this.loader = loader;
        this.warnings = warnings;
    }

    @Override
    public @Nullable Decoded decode(String topic, boolean isKey, ByteBuf bytes, List<RecordHeader> headers) {
        if (!RegistryDecoder.namesSchema(isKey, bytes, headers)) {
            return null;
        }
        if (decoder == null) {
            decoder = load();
        }
        Decoded decoded = decoder.decode(topic, isKey, bytes, headers);
        if (decoded != null && decoded.problem() != null) {
            warn(decoded.problem());
        }
        return decoded;
    }

    /** Binary data may only look as if it named a schema, so a cluster without a registry is no failure. */
    private Decoder load() {
        try {
            return loader.get();
        } catch (CommandException | ClientException e) {
            warn(String.valueOf(e.getMessage()));
            return Decoder.NONE;
        }
    }

    private void warn(String problem) {
        if (!warned) {
            warned = true;
            warnings.accept(Escapes.line("some records were not decoded, so they are searched as bytes: " + problem));
        }
    }
}
