package io.flotilla.broker.config.read;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The value of {@code sasl.kerberos.principal.to.local.rules}: turns a Kerberos principal into a user name. Immutable. */
@NullMarked
public final class KerberosRules {
    public static final String SYNTAX =
            "DEFAULT or RULE:[n:format] with an optional (pattern), s/from/to/[g] and /L or /U, comma-separated";

    private static final Pattern RULE = Pattern.compile("RULE:\\[(?<count>\\d{1,9}):(?<format>[^]]*)]"
            + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?/?(?<case>[LU]?)");
    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");

    private final List<Rule> rules;

    private interface Rule {
        /** Takes the realm, then the components. Returns null if the rule does not apply, and throws if it refuses the name. */
        @Nullable
        String apply(List<String> parts, String localRealm);
    }

    private record Rewrite(
            int count,
            String format,
            @Nullable Pattern filter,
            @Nullable Pattern from,
            String to,
            boolean all,
            String letterCase)
            implements Rule {
        @Override
        public @Nullable String apply(List<String> parts, String localRealm) {
            if (parts.size() != count + 1) {
                return null;
            }
            String name = REFERENCE
                    .matcher(format)
                    .replaceAll(found -> Matcher.quoteReplacement(parts.get(Integer.parseInt(found.group(1)))));
            if (filter != null && !filter.matcher(name).matches()) {
                return null;
            }
            if (from != null) {
                name = all
                        ? from.matcher(name).replaceAll(to)
                        : from.matcher(name).replaceFirst(to);
            }
            return switch (letterCase) {
                case "L" -> name.toLowerCase(Locale.ROOT);
                case "U" -> name.toUpperCase(Locale.ROOT);
                default -> name;
            };
        }
    }

    private KerberosRules(List<Rule> rules) {
        this.rules = rules;
    }

    /**
     * Parses the rules.
     *
     * @throws IllegalArgumentException naming the rule that is malformed
     */
    public static KerberosRules parse(String text) {
        return new KerberosRules(
                text.isBlank()
                        ? List.of()
                        : Parsers.items(text).stream().map(KerberosRules::rule).toList());
    }

    /**
     * Returns the name that the first matching rule gives a principal with a realm. As in Kafka, there is none if that name still has
     * a slash or an at sign, or if the rule refers to a component or group that does not exist; later rules are not tried then.
     */
    public Optional<String> apply(String principal, String localRealm) {
        Matcher parsed = PRINCIPAL.matcher(principal);
        if (!parsed.matches()) {
            return Optional.empty();
        }
        List<String> parts = parsed.group(2) == null
                ? List.of(parsed.group(3), parsed.group(1))
                : List.of(parsed.group(3), parsed.group(1), parsed.group(2));
        try {
            for (Rule rule : rules) {
                String name = rule.apply(parts, localRealm);
                if (name != null) {
                    return name.contains("/") || name.contains("@") ? Optional.empty() : Optional.of(name);
                }
            }
            return Optional.empty();
        } catch (IllegalArgumentException | IndexOutOfBoundsException badReference) {
            return Optional.empty();
        }
    }

    private static Rule rule(String text) {
        if (text.equals("DEFAULT")) {
            return (parts, localRealm) -> parts.get(0).equals(localRealm) ? parts.get(1) : null;
        }
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a rule; must be " + SYNTAX);
        }
        return new Rewrite(
                Integer.parseInt(rule.group("count")),
                rule.group("format"),
                pattern(rule.group("filter")),
                pattern(rule.group("from")),
                rule.group("to") == null ? "" : rule.group("to"),
                rule.group("all") != null,
                rule.group("case"));
    }

    private static @Nullable Pattern pattern(@Nullable String regex) {
        try {
            return regex == null ? null : Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("'" + regex + "' is not a regular expression: " + e.getDescription(), e);
        }
    }
}
