package io.flotilla.cli.cluster;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Turns a size as people write it ({@code 1GB}, {@code 1.5g}, {@code 512 MiB}) into the JVM's form. Units are powers of 1024. */
@NullMarked
public final class HeapSize implements ITypeConverter<String> {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,13}(?:\\.\\d{1,3})?) ?(?:([kmgt])i?)?b?");
    private static final long MIN_MEBIBYTES = 16;

    @Override
    public String convert(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw new TypeConversionException("'" + text + "' is not a size; write it like 512m or 1GB");
        }
        int power = size.group(2) == null ? 0 : "kmgt".indexOf(size.group(2)) + 1;
        BigDecimal bytes =
                new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1024).pow(power));
        long mebibytes = bytes.toBigInteger().shiftRight(20).longValue();
        if (mebibytes < MIN_MEBIBYTES) {
            throw new TypeConversionException(
                    "'" + text + "' is less than " + MIN_MEBIBYTES + " MiB; write it with a unit, like 512m or 1GB");
        }
        return mebibytes + "m";
    }
}
