package io.flotilla.broker.config.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.NullMarked;

/** The value of {@code ssl.principal.mapping.rules}: turns a certificate's subject into a user name. Immutable. */
@NullMarked
public final class PrincipalMappingRules {
    static final String SYNTAX = "DEFAULT or RULE:pattern/replacement/[L|U], comma-separated";

    /** Text up to the next slash that no backslash escapes. */
    private static final String FIELD = "((?:\\\\.|[^\\\\/])*+)/";

    private static final Pattern NEXT_RULE =
            Pattern.compile("\\G[\\s,]*(?:DEFAULT|RULE:" + FIELD + FIELD + "([LU]?))\\s*(?:,[\\s,]*|$)");

    private static final Pattern ESCAPE_OR_GROUP = Pattern.compile("\\\\.|\\$(\\d)");
    private static final Rule UNCHANGED = new Rule(Pattern.compile("(?s)^.*$"), "$0", "");

    private final List<Rule> rules;

    private record Rule(Pattern pattern, String replacement, String letterCase) {
        String apply(String subject) {
            // Like Kafka, replaces every match, so a pattern without anchors also replaces the empty end of the
            // subject.
            String name = pattern.matcher(subject).replaceAll(replacement);
            return switch (letterCase) {
                case "L" -> name.toLowerCase(Locale.ROOT);
                case "U" -> name.toUpperCase(Locale.ROOT);
                default -> name;
            };
        }
    }

    private PrincipalMappingRules(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    /**
     * Parses the rules.
     *
     * @throws IllegalArgumentException naming the rule that is malformed
     */
    public static PrincipalMappingRules parse(String text) {
        List<Rule> rules = new ArrayList<>();
        Matcher next = NEXT_RULE.matcher(text);
        int end = 0;
        while (end < text.length() && next.find()) {
            rules.add(next.group(1) == null ? UNCHANGED : rule(next.group(1), next.group(2), next.group(3)));
            end = next.end();
        }
        if (end < text.length()) {
            throw new IllegalArgumentException("'" + text.substring(end) + "' is not a rule; must be " + SYNTAX);
        }
        return new PrincipalMappingRules(rules);
    }

    /** Whether no rule changes a subject. */
    public boolean keepsNames() {
        return rules.stream().allMatch(UNCHANGED::equals);
    }

    /** Returns the name that the first matching rule gives a subject in RFC 2253 form; nothing if no rule matches. */
    public Optional<String> apply(String subject) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(subject).matches())
                .findFirst()
                .map(rule -> rule.apply(subject));
    }

    private static Rule rule(String regex, String replacement, String letterCase) {
        Pattern pattern;
        try {
            pattern = Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("'" + regex + "' is not a regular expression: " + e.getDescription(), e);
        }
        // As in Kafka, a reference to a group that the pattern lacks is plain text.
        int groups = pattern.matcher("").groupCount();
        String escaped = ESCAPE_OR_GROUP.matcher(replacement).replaceAll(found -> {
            boolean missing = found.group(1) != null && Integer.parseInt(found.group(1)) > groups;
            return Matcher.quoteReplacement((missing ? "\\" : "") + found.group());
        });
        return new Rule(pattern, escaped, letterCase);
    }
}
