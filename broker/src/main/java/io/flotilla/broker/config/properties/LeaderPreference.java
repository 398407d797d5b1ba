package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The racks that should lead a topic's partitions. Immutable.
 *
 * @param racks distinct names; empty for no preference
 * @param ordered whether an earlier rack is better than a later one; otherwise all are equally good
 */
@NullMarked
public record LeaderPreference(List<String> racks, boolean ordered) {
    public static final LeaderPreference NONE = new LeaderPreference(List.of(), false);

    /** The {@link #rank} of a first choice. */
    public static final int FIRST = 0;

    /** The {@link #rank} of a rack that the preference does not list. */
    public static final int UNLISTED = Integer.MAX_VALUE;

    private static final String ALLOWED = "none, racks:A,B or ordered_racks:A,B";
    private static final int MAX_CHARACTERS = 1_000;

    static Property.Draft<LeaderPreference> property(String name) {
        return Property.parsed(name, ValueType.STRING, ALLOWED, LeaderPreference::parse)
                .byDefault("none");
    }

    /** Throws IllegalArgumentException, with a message for the user, if the text is no preference. */
    public static LeaderPreference parse(String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException("must have at most " + MAX_CHARACTERS + " characters");
        }
        if (text.strip().equals("none")) {
            return NONE;
        }
        String[] parts = text.strip().split(":", 2);
        boolean ordered = parts[0].equals("ordered_racks");
        if (parts.length < 2 || !(ordered || parts[0].equals("racks"))) {
            throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + ALLOWED);
        }
        List<String> racks =
                Arrays.stream(parts[1].split(",", -1)).map(String::strip).toList();
        if (racks.contains("") || Set.copyOf(racks).size() < racks.size()) {
            throw new IllegalArgumentException(
                    "'" + text + "' has an empty or repeated rack; name each broker.rack once");
        }
        return new LeaderPreference(racks, ordered);
    }

    public boolean isNone() {
        return racks.isEmpty();
    }

    /** Returns how well a broker in this rack, or in none if null, suits as leader. Lower is better. */
    public int rank(@Nullable String rack) {
        int position = rack == null ? -1 : racks.indexOf(rack);
        if (position < 0) {
            return UNLISTED;
        }
        return ordered ? position : FIRST;
    }

    /** Returns the racks of rank {@link #FIRST}. */
    public List<String> firstChoices() {
        return ordered ? racks.subList(0, 1) : racks;
    }
}
