package io.flotilla.client.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The type of a key or value, in the bytes that Kafka's own serializers write for it. Numbers are big-endian. */
@NullMarked
public enum RecordType {
    STRING("UTF-8 text", "text"),
    INT16("a whole number from -32768 to 32767", "short"),
    INT32("a whole number from -2147483648 to 2147483647", "int", "integer"),
    INT64("a whole number from -9223372036854775808 to 9223372036854775807", "long"),
    FLOAT("a number such as 1.5, up to 3.4e38"),
    DOUBLE("a number such as 1.5, up to 1.7e308"),
    BOOLEAN("true or false", "bool"),
    /** As text in lower case. */
    UUID("32 hex digits in groups of 8-4-4-4-12"),
    /** Any bytes, which people read and type as hex digits. */
    HEX("two hex digits for each byte", "bytes", "bytearray", "bytebuffer");

    private static final Pattern UUID_TEXT = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    /** Java's parsers also take its literals, such as {@code 5d} and {@code 0x1p3}. */
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?+(?<digits>\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

    private static final Pattern NOT_FINITE = Pattern.compile("NaN|[+-]?Infinity");

    private final String allowed;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> aliases;

    RecordType(String allowed, String... aliases) {
        this.allowed = allowed;
        this.aliases = List.of(aliases);
    }

    /** Finds a type by its own name or by Java's, such as {@code int64} or {@code long}, in any case. */
    public static Optional<RecordType> named(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(type -> type.toString().equals(lower) || type.aliases.contains(lower))
                .findFirst();
    }

    /** Returns the number of bytes that each value of this type has, or -1 if that varies. */
    public int size() {
        return switch (this) {
            case STRING, HEX -> -1;
            case BOOLEAN -> 1;
            case INT16 -> 2;
            case INT32, FLOAT -> 4;
            case INT64, DOUBLE -> 8;
            case UUID -> 36;
        };
    }

    /**
     * Returns the bytes for a text. Spaces around the text count only in a string.
     *
     * @throws IllegalArgumentException if the text is not of this type; the message says what is allowed
     */
    public byte[] encode(String text) {
        String bare = text.strip();
        String lower = bare.toLowerCase(Locale.ROOT);
        ByteBuffer buffer = ByteBuffer.allocate(Math.max(0, size()));
        try {
            return switch (this) {
                case STRING -> text.getBytes(UTF_8);
                case INT16 -> buffer.putShort(Short.parseShort(bare)).array();
                case INT32 -> buffer.putInt(Integer.parseInt(bare)).array();
                case INT64 -> buffer.putLong(Long.parseLong(bare)).array();
                case FLOAT -> {
                    float number = Float.parseFloat(bare);
                    require(spells(bare, number));
                    yield buffer.putFloat(number).array();
                }
                case DOUBLE -> {
                    double number = Double.parseDouble(bare);
                    require(spells(bare, number));
                    yield buffer.putDouble(number).array();
                }
                case BOOLEAN -> {
                    require(lower.equals("true") || lower.equals("false"));
                    yield new byte[] {(byte) (lower.equals("true") ? 1 : 0)};
                }
                case UUID -> {
                    require(UUID_TEXT.matcher(lower).matches());
                    yield lower.getBytes(UTF_8);
                }
                case HEX -> {
                    String[] groups = lower.replaceFirst("^0x", "").split("\\s+", -1);
                    require(Arrays.stream(groups).allMatch(group -> group.length() % 2 == 0));
                    yield HexFormat.of().parseHex(String.join("", groups));
                }
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' is not of type " + this + ", which takes " + allowed, e);
        }
    }

    /** Whether a text is a plain number that neither overflowed nor vanished when it was parsed. */
    private static boolean spells(String text, double parsed) {
        Matcher decimal = DECIMAL.matcher(text);
        if (!decimal.matches()) {
            return NOT_FINITE.matcher(text).matches();
        }
        return Double.isFinite(parsed)
                && (parsed != 0 || decimal.group("digits").matches("[0.]+"));
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
    }

    /** Returns the text for some bytes, or nothing if they are not of this type. {@link #encode} reverses it, but has only one NaN. */
    public Optional<String> decode(byte[] bytes) {
        if (size() >= 0 && bytes.length != size()) {
            return Optional.empty();
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        String text = switch (this) {
            case STRING, UUID -> new String(bytes, UTF_8);
            case INT16 -> Short.toString(buffer.getShort());
            case INT32 -> Integer.toString(buffer.getInt());
            case INT64 -> Long.toString(buffer.getLong());
            case FLOAT -> Float.toString(buffer.getFloat());
            case DOUBLE -> Double.toString(buffer.getDouble());
            case BOOLEAN -> Boolean.toString(bytes[0] != 0);
            case HEX -> HexFormat.of().formatHex(bytes);
        };
        boolean valid = switch (this) {
            case STRING, BOOLEAN -> Arrays.equals(encode(text), bytes);
            case UUID -> UUID_TEXT.matcher(text).matches();
            default -> true;
        };
        return valid ? Optional.of(text) : Optional.empty();
    }

    /** Whether a text from {@link #decode} is a JSON number or boolean as it stands. JSON has no NaN or infinity. */
    public boolean isJsonLiteral(String text) {
        return switch (this) {
            case STRING, UUID, HEX -> false;
            case INT16, INT32, INT64, BOOLEAN -> true;
            case FLOAT, DOUBLE -> Double.isFinite(Double.parseDouble(text));
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
