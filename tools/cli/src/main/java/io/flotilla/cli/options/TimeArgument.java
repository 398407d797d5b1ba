package io.flotilla.cli.options;

import io.flotilla.client.TimeParser;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option that is a point in time. */
@NullMarked
public record TimeArgument(Clock clock) implements ITypeConverter<Instant> {
    public static final String FORMS = TimeParser.FORMS;

    /** In the zone in which commands read and show times. */
    public static final Clock LOCAL = Clock.system(ZoneId.systemDefault());

    @Override
    public Instant convert(String text) {
        try {
            return new TimeParser(clock).parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
