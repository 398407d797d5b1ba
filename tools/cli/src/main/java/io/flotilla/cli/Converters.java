package io.flotilla.cli;

import io.flotilla.cli.options.PartitionName;
import io.flotilla.cli.options.TimeArgument;
import io.flotilla.cli.records.ProduceCommand;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.RecordType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of all commands' arguments. A refusal says what is allowed, where picocli's own would name a Java type. */
@NullMarked
final class Converters {
    private Converters() {}

    /** Reaches only the subcommands that are there already. */
    static void addTo(CommandLine root) {
        add(root, short.class, Short.class, text -> (short) whole(text, Short.MIN_VALUE, Short.MAX_VALUE));
        add(root, int.class, Integer.class, text -> (int) whole(text, Integer.MIN_VALUE, Integer.MAX_VALUE));
        add(root, long.class, Long.class, text -> whole(text, Long.MIN_VALUE, Long.MAX_VALUE));
        add(root, double.class, Double.class, Converters::decimal);
        add(root, boolean.class, Boolean.class, text -> oneOf(text, List.of(true, false)));
        argumentTypes(root).filter(Class::isEnum).distinct().forEach(type -> addEnum(root, type));
        root.registerConverter(ProduceCommand.Acks.class, ProduceCommand.Acks::of)
                .registerConverter(
                        Partitioning.class,
                        name -> Partitioning.named(name)
                                .orElseThrow(() -> new TypeConversionException(
                                        "'" + name + "' is not allowed; use one of java, librdkafka")))
                .registerConverter(
                        RecordType.class,
                        name -> RecordType.named(name).orElseGet(() -> oneOf(name, List.of(RecordType.values()))))
                .registerConverter(PartitionName.class, PartitionName::of)
                .registerConverter(Instant.class, new TimeArgument(TimeArgument.LOCAL));
    }

    private static <T> void add(CommandLine root, Class<T> primitive, Class<T> boxed, ITypeConverter<T> converter) {
        root.registerConverter(primitive, converter).registerConverter(boxed, converter);
    }

    private static <T> void addEnum(CommandLine root, Class<T> type) {
        root.registerConverter(type, text -> oneOf(text, Arrays.asList(type.getEnumConstants())));
    }

    private static Stream<Class<?>> argumentTypes(CommandLine command) {
        Stream<Class<?>> own = command.getCommandSpec().args().stream()
                .flatMap(argument -> Arrays.<Class<?>>stream(argument.auxiliaryTypes()));
        return Stream.concat(own, command.getSubcommands().values().stream().flatMap(Converters::argumentTypes));
    }

    private static long whole(String text, long min, long max) {
        BigInteger number;
        try {
            number = new BigInteger(text);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a whole number; write it in digits, such as 3");
        }
        if (number.compareTo(BigInteger.valueOf(min)) < 0 || number.compareTo(BigInteger.valueOf(max)) > 0) {
            throw new TypeConversionException("'" + text + "' is not a whole number from " + min + " to " + max);
        }
        return number.longValue();
    }

    /** {@link Double#parseDouble} would take NaN, and read 5d as 5. */
    private static double decimal(String text) {
        try {
            return new BigDecimal(text).doubleValue();
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a number; write it in digits, such as 3 or 0.5");
        }
    }

    private static <T> T oneOf(String text, List<T> choices) {
        for (T choice : choices) {
            if (choice.toString().equalsIgnoreCase(text)) {
                return choice;
            }
        }
        String allowed = choices.stream().map(Object::toString).collect(Collectors.joining(", "));
        throw new TypeConversionException("'" + text + "' is not allowed; use one of " + allowed);
    }
}
